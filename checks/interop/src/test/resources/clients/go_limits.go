// A client of a server that reaches its limits; RefusalsTest describes the steps. Arguments: the server and a name.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/samuel/go-zookeeper/zk"
)

func outcome(err error) string {
	if err == nil {
		return "accepted"
	}
	return "refused"
}

func must(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func main() {
	open := zk.WorldACL(zk.PermAll)
	var losses int32
	conn, _, err := zk.Connect([]string{os.Args[1]}, time.Minute, zk.WithEventCallback(func(event zk.Event) {
		if event.Type == zk.EventSession && (event.State == zk.StateDisconnected || event.State == zk.StateExpired) {
			atomic.AddInt32(&losses, 1)
		}
	}))
	must(err)
	_, err = conn.Create("/held/"+os.Args[2], nil, zk.FlagEphemeral, open)
	must(err)
	_, _, signal, err := conn.ExistsW("/signal")
	must(err)
	must(conn.AddAuth("digest", []byte(strings.Repeat("u", 900)+":secret")))
	fmt.Println("ready")
	input := bufio.NewReader(os.Stdin)
	for {
		var step, verb, path string
		var size int
		_, err = fmt.Fscan(input, &step, &verb, &path, &size)
		must(err)
		switch verb {
		case "create":
			_, err = conn.Create(path, make([]byte, size), zk.FlagEphemeral|zk.FlagSequence, open)
		case "watch":
			_, _, _, err = conn.ExistsW(path)
		case "protect":
			acl := make([]zk.ACL, size)
			for i := range acl {
				acl[i] = zk.ACL{Perms: zk.PermAll, Scheme: "auth", ID: strconv.Itoa(i)}
			}
			_, err = conn.SetACL(path, acl, -1)
		default:
			err = (<-signal).Err
		}
		fmt.Printf("%s %s after %d changes of state\n", step, outcome(err), atomic.LoadInt32(&losses))
	}
}
