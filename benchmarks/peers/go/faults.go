package main

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"google.golang.org/grpc"
)

// group is some clients with the same endpoints and the same size of values, as ClientGroup in Java.
type group struct {
	name       string
	sharedKey  string
	value      string
	clients    []*clientv3.Client
	callers    callers
	keptLeases int
	mutex      sync.Mutex // guards heard
	heard      []string
}

// openFaults accepts the commands of GroupWorker in Java, except for the one about newcomers.
func openFaults([]string) func(string) []string {
	groups := map[string]*group{}
	return func(command string) []string {
		var lines []string
		switch words := strings.SplitN(command, " ", 8); words[0] {
		case "clock":
			lines = []string{strconv.FormatInt(nanoTime(), 10)}
		case "open":
			groups[words[1]] = openGroup(words[1], number(words[2]), number(words[3]), configure(words[4], words[5], words[6], words[7]))
		case "close":
			groups[words[1]].close()
			delete(groups, words[1])
		default:
			lines = groups[words[1]].answer(words[0], words[2:])
		}
		return append([]string{strconv.Itoa(len(lines))}, lines...)
	}
}

// configure takes the words of ClientAccess in Java.
func configure(endpoints, dnsPort, login, ca string) clientv3.Config {
	config := clientv3.Config{Endpoints: strings.Split(endpoints, ",")}
	if dnsPort != "-" {
		dialer := net.Dialer{Resolver: &net.Resolver{
			PreferGo: true,
			Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
				return new(net.Dialer).DialContext(ctx, network, "127.0.0.1:"+dnsPort)
			},
		}}
		config.DialOptions = append(config.DialOptions, grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
			return dialer.DialContext(ctx, "tcp", address)
		}))
	}
	if login != "-" {
		config.Username, config.Password = login, login
	}
	if ca != "-" {
		tls, err := transport.TLSInfo{TrustedCAFile: ca}.ClientConfig()
		check(err)
		config.TLS = tls
	}
	return config
}

// openGroup gives each client another endpoint first.
func openGroup(name string, clients, valueBytes int, config clientv3.Config) *group {
	all := &group{name: name, sharedKey: "shared/" + strconv.Itoa(valueBytes), value: strings.Repeat("v", valueBytes)}
	for range clients {
		all.clients = append(all.clients, connect(config))
		config.Endpoints = slices.Concat(config.Endpoints[1:], config.Endpoints[:1])
	}
	return all
}

func (all *group) answer(command string, arguments []string) []string {
	switch command {
	case "call":
		all.callers.repeat(arguments[0], number(arguments[1]), time.Duration(number(arguments[2])), all.call)
		return nil
	case "halt":
		all.callers.stopping.Store(true)
		return nil
	case "stop":
		return all.callers.stop()
	case "failures":
		return all.callers.lastFailures()
	case "heard":
		all.mutex.Lock()
		defer all.mutex.Unlock()
		return all.heard
	}
	var lines []string
	for i := range all.clients {
		lines = append(lines, all.prepare(i, command, arguments)...)
	}
	return lines
}

// prepare executes a command that is for each client.
func (all *group) prepare(index int, command string, arguments []string) []string {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	client := all.clients[index]
	switch command {
	case "connect":
		member, err := all.call(ctx, "READ", index)
		check(err)
		return []string{strconv.FormatInt(member, 10)}
	case "keep":
		key := fmt.Sprintf("leases/%s/%d", all.name, all.keptLeases)
		all.keptLeases++
		_, err := client.Put(ctx, key, "", clientv3.WithLease(session(client, arguments[0]).Lease()))
		check(err)
	case "hold":
		check(concurrency.NewMutex(session(client, arguments[0]), fmt.Sprintf("locks/%s/%d", all.name, index)).Lock(ctx))
	case "watch":
		go all.watch(index)
	default:
		check(fmt.Errorf("unknown command %s", command))
	}
	return nil
}

func session(client *clientv3.Client, ttlMillis string) *concurrency.Session {
	kept, err := concurrency.NewSession(client, concurrency.WithTTL(number(ttlMillis)/1000))
	check(err)
	return kept
}

// call returns the id of the member that responded, with a sign as in Java. The clients take turns.
func (all *group) call(ctx context.Context, operation string, turn int) (int64, error) {
	client := all.clients[turn%len(all.clients)]
	if operation == "WRITE" {
		done, err := client.Put(ctx, fmt.Sprintf("writes/%s/%d", all.name, turn), all.value)
		if err != nil {
			return 0, err
		}
		return int64(done.Header.MemberId), nil
	}
	var options []clientv3.OpOption
	if operation == "SERIALIZABLE_READ" {
		options = append(options, clientv3.WithSerializable())
	}
	found, err := client.Get(ctx, all.sharedKey, options...)
	if err != nil {
		return 0, err
	}
	return int64(found.Header.MemberId), nil
}

// watch asks for a leader, and starts again where it was if etcd ends the watch for lack of one.
func (all *group) watch(index int) {
	client := all.clients[index]
	var next int64
	for ; client.Ctx().Err() == nil; time.Sleep(50 * time.Millisecond) {
		for response := range client.Watch(clientv3.WithRequireLeader(context.Background()), all.sharedKey, clientv3.WithRev(next)) {
			for _, event := range response.Events {
				next = event.Kv.ModRevision + 1
				all.mutex.Lock()
				all.heard = append(all.heard, fmt.Sprintf("%d %d %s", index, nanoTime(), strings.TrimSpace(string(event.Kv.Value))))
				all.mutex.Unlock()
			}
		}
	}
}

func (all *group) close() {
	all.callers.stop()
	for _, client := range all.clients {
		client.Close()
	}
}
