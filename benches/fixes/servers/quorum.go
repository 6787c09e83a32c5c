// Registers on a majority of the nodes, after Attiya, Bar-Noy and Dolev. Clients use TCP, and the nodes UDP.
// The arguments are the address of this node, and those of all nodes.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"
)

const (
	resendAfter = 40 * time.Millisecond
	attempts    = 4
)

// A register is ordered by its counter, and then by the node that has written it.
type register struct {
	Counter       int
	Writer, Value string
}

func (r register) isAfter(other register) bool {
	return r.Counter > other.Counter || r.Counter == other.Counter && r.Writer > other.Writer
}

// A message is a "query", a "store", or the "answer" to either.
type message struct {
	Kind, From, Key string
	ID              uint64
	Register        register
}

var (
	self      string
	nodes     []string
	socket    *net.UDPConn
	waiting   sync.Map // the channel for the answers to each ID
	lock      sync.Mutex
	registers = map[string]register{}
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func syncAndClose(file *os.File) {
	must(file.Sync())
	must(file.Close())
}

// persist makes all registers durable. The caller holds the lock.
func persist() {
	file, err := os.Create("state.new")
	must(err)
	must(json.NewEncoder(file).Encode(registers))
	syncAndClose(file)
	must(os.Rename("state.new", "state"))
	folder, err := os.Open(".")
	must(err)
	syncAndClose(folder)
}

// merge keeps the later one of the local register and the offered one, and returns it.
func merge(key string, offered register) register {
	lock.Lock()
	defer lock.Unlock()
	if offered.isAfter(registers[key]) {
		registers[key] = offered
		persist()
	}
	return registers[key]
}

// stamp gives a value a counter that this node has never used for the key.
func stamp(key, value string, newest register) register {
	lock.Lock()
	defer lock.Unlock()
	registers[key] = register{max(newest.Counter, registers[key].Counter) + 1, self, value}
	persist()
	return registers[key]
}

func send(node string, m message) {
	m.From = self
	packet, err := json.Marshal(m)
	must(err)
	// A failed send is like a lost packet.
	_, _ = socket.WriteToUDPAddrPort(packet, netip.AddrPortFrom(netip.MustParseAddr(node), 7001))
}

func receive() {
	packet := make([]byte, 1024)
	for {
		var m message
		length, err := socket.Read(packet)
		if err != nil || json.Unmarshal(packet[:length], &m) != nil {
			continue
		}
		if m.Kind != "answer" {
			go func() { send(m.From, message{Kind: "answer", ID: m.ID, Register: merge(m.Key, m.Register)}) }()
		} else if answers, ok := waiting.Load(m.ID); ok {
			select {
			case answers.(chan message) <- m:
			default:
			}
		}
	}
}

// askMajority returns the latest register of a majority, or false if none answers.
func askMajority(request message) (newest register, ok bool) {
	request.ID = rand.Uint64()
	answers := make(chan message, 16)
	waiting.Store(request.ID, answers)
	defer waiting.Delete(request.ID)

	voters := map[string]bool{}
	for range attempts {
		for _, node := range nodes {
			send(node, request)
		}
		for timeout := time.After(resendAfter); timeout != nil; {
			select {
			case answer := <-answers:
				if answer.Register.isAfter(newest) {
					newest = answer.Register
				}
				voters[answer.From] = true
				if len(voters) > len(nodes)/2 {
					return newest, true
				}
			case <-timeout:
				timeout = nil
			}
		}
	}
	return newest, false
}

func execute(operation, key, value string) (string, bool) {
	newest, ok := askMajority(message{Kind: "query", Key: key})
	if !ok {
		return "", false
	}
	if operation == "put" {
		newest = stamp(key, value, newest)
	}
	_, ok = askMajority(message{Kind: "store", Key: key, Register: newest})
	return newest.Value, ok
}

func serve(client net.Conn) {
	defer client.Close()
	var operation, key, value string
	if _, err := fmt.Fscanln(bufio.NewReader(client), &operation, &key, &value); err != nil {
		return
	}
	if result, ok := execute(operation, key, value); ok {
		fmt.Fprintln(client, "ok", result)
	}
}

func main() {
	self, nodes = os.Args[1], os.Args[2:]
	if state, err := os.ReadFile("state"); !os.IsNotExist(err) {
		must(err)
		must(json.Unmarshal(state, &registers))
		// After a kill, the state may be only in the page cache.
		persist()
	}

	var err error
	socket, err = net.ListenUDP("udp4", &net.UDPAddr{Port: 7001})
	must(err)
	go receive()

	listener, err := net.Listen("tcp4", ":7000")
	must(err)
	for {
		client, err := listener.Accept()
		must(err)
		go serve(client)
	}
}
