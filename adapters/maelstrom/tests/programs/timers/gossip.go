// A broadcast with a goroutine for each message, and one that gossips at random times.
// With the argument `gives-up`, it stops gossiping after two seconds.
package main

import (
	"encoding/json"
	"log"
	"math/rand"
	"os"
	"sync"
	"time"
)

type body struct {
	Type    string   `json:"type"`
	ID      int      `json:"msg_id"`
	Nodes   []string `json:"node_ids"`
	Message int      `json:"message"`
	All     []int    `json:"all"`
}

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body body   `json:"body"`
}

var (
	lock  sync.Mutex
	known = map[int]bool{}
)

// The order of a map is random.
func all() []int {
	values := []int{}
	for value := range known {
		values = append(values, value)
	}
	return values
}

func send(from, to string, body map[string]any) {
	if err := json.NewEncoder(os.Stdout).Encode(map[string]any{"src": from, "dest": to, "body": body}); err != nil {
		log.Fatal(err)
	}
}

func gossip(me string, nodes []string) {
	for start := time.Now(); len(os.Args) == 1 || time.Since(start) < 2*time.Second; {
		time.Sleep(time.Duration(100+rand.Intn(200)) * time.Millisecond)
		lock.Lock()
		send(me, nodes[rand.Intn(len(nodes))], map[string]any{"type": "gossip", "all": all()})
		lock.Unlock()
	}
}

func handle(m message) {
	lock.Lock()
	defer lock.Unlock()
	reply := map[string]any{"type": m.Body.Type + "_ok", "in_reply_to": m.Body.ID}
	switch m.Body.Type {
	case "init":
		go gossip(m.Dest, m.Body.Nodes)
	case "broadcast":
		known[m.Body.Message] = true
	case "read":
		reply["messages"] = all()
	case "gossip":
		for _, value := range m.Body.All {
			known[value] = true
		}
		return
	}
	send(m.Dest, m.Src, reply)
}

func main() {
	for input := json.NewDecoder(os.Stdin); ; {
		var m message
		if err := input.Decode(&m); err != nil {
			log.Fatal(err)
		}
		go handle(m)
	}
}
