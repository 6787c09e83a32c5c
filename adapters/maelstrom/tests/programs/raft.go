// A key-value store on Raft (Ongaro & Ousterhout 2014, figure 2) for Maelstrom's lin-kv workload.
//
// It uses goroutines, timers and files like any Go program. The first argument plants a mistake:
//
//	vote-not-synced       a vote is written, but not synced
//	directory-not-synced  the log file is renamed, but its directory is not synced
//	reads-locally         the leader answers reads without asking a majority
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"log"
	"math/rand"
	"os"
	"slices"
	"sync"
	"time"
)

const (
	heartbeat       = 50 * time.Millisecond
	electionTimeout = 150 * time.Millisecond
	batch           = 32
)

func planted(bug string) bool { return len(os.Args) > 1 && os.Args[1] == bug }

// must exits after any error of the disk: nobody knows what a failed write or sync has left behind.
func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

type Command struct {
	Client string `json:"client"`
	ID     int    `json:"msg_id"`
	Type   string `json:"type"`
	Key    int    `json:"key"`
	Value  int    `json:"value,omitempty"`
	From   int    `json:"from,omitempty"`
	To     int    `json:"to,omitempty"`
}

type Entry struct {
	Term    int      `json:"term"`
	Command *Command `json:"command"`
}

// Body has the fields of all messages.
type Body struct {
	Command
	NodeID    string   `json:"node_id"`
	NodeIDs   []string `json:"node_ids"`
	Forwarded *Command `json:"command"`
	Term      int      `json:"term"`
	Index     int      `json:"index"`
	IndexTerm int      `json:"index_term"`
	Commit    int      `json:"commit"`
	Entries   []Entry  `json:"entries"`
	OK        bool     `json:"ok"`
}

type fields = map[string]any

// Record is a line of the log file: the term, the vote, and the entries that replace those after index Keep.
type Record struct {
	Term    int
	Vote    string
	Keep    int
	Entries []Entry
}

type Node struct {
	sync.Mutex
	id    string
	peers []string
	file  *os.File

	// Durable state. entries[i] has the index i+1.
	term    int
	vote    string
	entries []Entry

	leader      string
	votes       map[string]bool
	next, match map[string]int
	election    *time.Timer

	commit   int
	values   map[int]int
	sessions map[string]int
}

func (n *Node) send(dest string, body fields) {
	must(json.NewEncoder(os.Stdout).Encode(fields{"src": n.id, "dest": dest, "body": body}))
}

func (n *Node) reply(command *Command, body fields) {
	body["in_reply_to"] = command.ID
	n.send(command.Client, body)
}

func (n *Node) fact(name string, body fields) {
	body["type"], body["name"] = "fact", name
	n.send("checker", body)
}

// recover reads the log file up to the first damaged record. It then writes a new file, because the old one may contain
// data that is only in the page cache.
func (n *Node) recover() {
	data, err := os.ReadFile("raft.log")
	if !errors.Is(err, os.ErrNotExist) {
		must(err)
	}
	for _, line := range bytes.Split(data, []byte("\n")) {
		sum, text, _ := bytes.Cut(line, []byte(" "))
		var record Record
		if string(sum) != fmt.Sprint(crc32.ChecksumIEEE(text)) || json.Unmarshal(text, &record) != nil {
			break
		}
		n.term, n.vote, n.entries = record.Term, record.Vote, append(n.entries[:record.Keep], record.Entries...)
	}
	n.file, err = os.Create("raft.new")
	must(err)
	n.save(0)
	must(os.Rename("raft.new", "raft.log"))
	if !planted("directory-not-synced") {
		directory, err := os.Open(".")
		must(err)
		must(directory.Sync())
		must(directory.Close())
	}
	n.fact("Recovered", fields{"term": n.term, "vote": n.vote, "entries": n.entries})
}

func (n *Node) write(keep int) {
	text, err := json.Marshal(Record{n.term, n.vote, keep, n.entries[keep:]})
	must(err)
	_, err = fmt.Fprintf(n.file, "%d %s\n", crc32.ChecksumIEEE(text), text)
	must(err)
}

func (n *Node) save(keep int) {
	n.write(keep)
	must(n.file.Sync())
}

// replace replaces the entries after index keep.
func (n *Node) replace(keep int, entries ...Entry) {
	truncates := keep < len(n.entries)
	n.entries = append(n.entries[:keep], entries...)
	n.save(keep)
	if truncates {
		n.fact("Truncated", fields{"last": keep})
	}
	for i, entry := range entries {
		n.fact("Appended", fields{"index": keep + i + 1, "entry": entry})
	}
}

func (n *Node) termAt(index int) int {
	if index == 0 {
		return 0
	}
	return n.entries[index-1].Term
}

func (n *Node) adopt(term int) {
	n.term, n.vote, n.leader, n.votes = term, "", "", nil
	n.save(len(n.entries))
	n.fact("TermAdopted", fields{"term": term})
}

func (n *Node) voteFor(candidate string) {
	n.vote = candidate
	if planted("vote-not-synced") {
		n.write(len(n.entries))
	} else {
		n.save(len(n.entries))
	}
	n.fact("Voted", fields{"term": n.term, "candidate": candidate})
	n.resetElection()
}

func (n *Node) resetElection() {
	n.election.Reset(electionTimeout + time.Duration(rand.Int63n(int64(electionTimeout))))
}

func (n *Node) campaign() {
	n.Lock()
	defer n.Unlock()
	if n.leader == n.id {
		n.resetElection()
		return
	}
	n.adopt(n.term + 1)
	n.voteFor(n.id)
	n.votes = map[string]bool{}
	last := len(n.entries)
	for _, peer := range n.peers {
		n.send(peer, fields{"type": "request_vote", "term": n.term, "index": last, "index_term": n.termAt(last)})
	}
	n.countVote(n.id)
}

func (n *Node) onRequestVote(from string, m Body) {
	last := len(n.entries)
	upToDate := m.IndexTerm > n.termAt(last) || m.IndexTerm == n.termAt(last) && m.Index >= last
	if m.Term == n.term && n.vote == "" && upToDate {
		n.voteFor(from)
	}
	n.send(from, fields{"type": "vote", "term": n.term, "ok": m.Term == n.term && n.vote == from})
}

func (n *Node) countVote(from string) {
	n.votes[from] = true
	if 2*len(n.votes) <= len(n.peers)+1 {
		return
	}
	log.Printf("leading term %d", n.term)
	n.leader, n.votes, n.next, n.match = n.id, nil, map[string]int{}, map[string]int{}
	n.fact("Elected", fields{"term": n.term})
	for _, peer := range n.peers {
		n.next[peer] = len(n.entries) + 1
	}
	n.propose(nil)
}

func (n *Node) propose(command *Command) {
	n.replace(len(n.entries), Entry{n.term, command})
	for _, peer := range n.peers {
		n.replicate(peer)
	}
	n.advanceCommit()
}

func (n *Node) sendHeartbeats() {
	for range time.Tick(heartbeat) {
		n.Lock()
		if n.leader == n.id {
			for _, peer := range n.peers {
				n.replicate(peer)
			}
		}
		n.Unlock()
	}
}

func (n *Node) replicate(peer string) {
	previous := n.next[peer] - 1
	end := min(len(n.entries), previous+batch)
	n.next[peer] = end + 1
	n.send(peer, fields{
		"type": "append", "term": n.term, "commit": n.commit,
		"index": previous, "index_term": n.termAt(previous), "entries": n.entries[previous:end],
	})
}

func (n *Node) onAppend(from string, m Body) {
	if m.Term == n.term {
		n.leader, n.votes = from, nil
		defer n.resetElection()
	}
	if m.Term < n.term || m.Index > len(n.entries) || n.termAt(m.Index) != m.IndexTerm {
		retry := min(len(n.entries), max(n.commit, m.Index-batch/2))
		n.send(from, fields{"type": "appended", "term": n.term, "ok": false, "index": retry})
		return
	}
	for i, entry := range m.Entries {
		if keep := m.Index + i; keep == len(n.entries) || n.entries[keep].Term != entry.Term {
			n.replace(keep, m.Entries[i:]...)
			break
		}
	}
	last := m.Index + len(m.Entries)
	n.commitUpTo(min(m.Commit, last))
	n.send(from, fields{"type": "appended", "term": n.term, "ok": true, "index": last})
}

func (n *Node) onAppended(from string, m Body) {
	if m.OK {
		n.match[from] = max(n.match[from], m.Index)
		n.advanceCommit()
	} else {
		n.next[from] = max(n.match[from], min(m.Index, len(n.entries))) + 1
	}
}

func (n *Node) advanceCommit() {
	matches := []int{len(n.entries)}
	for _, peer := range n.peers {
		matches = append(matches, n.match[peer])
	}
	slices.Sort(matches)
	if index := matches[(len(matches)-1)/2]; n.termAt(index) == n.term {
		n.commitUpTo(index)
	}
}

func (n *Node) commitUpTo(index int) {
	if index <= n.commit {
		return
	}
	n.fact("Committed", fields{"index": index, "entry_term": n.termAt(index), "term": n.term})
	for _, entry := range n.entries[n.commit:index] {
		// The network can duplicate a forwarded request, so the log may contain it twice.
		if command := entry.Command; command != nil && command.ID > n.sessions[command.Client] {
			n.sessions[command.Client] = command.ID
			if result := n.execute(command); n.leader == n.id && entry.Term == n.term {
				n.reply(command, result)
			}
		}
	}
	n.commit = index
	state := 0
	for key, value := range n.values {
		state += (key + 1) * value
	}
	n.fact("Applied", fields{"index": index, "state": state})
}

func (n *Node) execute(command *Command) fields {
	value, exists := n.values[command.Key]
	switch {
	case command.Type == "write":
		n.values[command.Key] = command.Value
	case !exists:
		return fields{"type": "error", "code": 20}
	case command.Type == "read":
		return fields{"type": "read_ok", "value": value}
	case value != command.From:
		return fields{"type": "error", "code": 22}
	default:
		n.values[command.Key] = command.To
	}
	return fields{"type": command.Type + "_ok"}
}

func (n *Node) onRequest(command *Command) {
	switch {
	case n.leader == "":
		n.reply(command, fields{"type": "error", "code": 11, "text": "no leader"})
	case n.leader != n.id:
		n.send(n.leader, fields{"type": "forward", "command": command})
	case command.Type == "read" && planted("reads-locally"):
		n.reply(command, n.execute(command))
	default:
		n.propose(command)
	}
}

func (n *Node) handle(from string, m Body) {
	n.Lock()
	defer n.Unlock()
	if m.Term > n.term {
		n.adopt(m.Term)
	}
	m.Client = from
	switch m.Type {
	case "init":
		n.id, n.peers = m.NodeID, slices.DeleteFunc(m.NodeIDs, func(id string) bool { return id == m.NodeID })
		n.recover()
		n.election = time.AfterFunc(time.Hour, n.campaign)
		n.resetElection()
		go n.sendHeartbeats()
		n.reply(&m.Command, fields{"type": "init_ok"})
	case "read", "write", "cas":
		n.onRequest(&m.Command)
	case "forward":
		if n.leader == n.id {
			n.onRequest(m.Forwarded)
		}
	case "request_vote":
		n.onRequestVote(from, m)
	case "vote":
		if m.OK && m.Term == n.term && n.votes != nil {
			n.countVote(from)
		}
	case "append":
		n.onAppend(from, m)
	case "appended":
		if m.Term == n.term && n.leader == n.id {
			n.onAppended(from, m)
		}
	}
}

func main() {
	log.SetFlags(0)
	node := &Node{values: map[int]int{}, sessions: map[string]int{}}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var message struct {
			Src  string `json:"src"`
			Body Body   `json:"body"`
		}
		must(json.Unmarshal(lines.Bytes(), &message))
		go node.handle(message.Src, message.Body)
	}
	must(lines.Err())
}
