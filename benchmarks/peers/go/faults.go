package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sys/unix"
)

// callers are the readers and writers of one round.
type callers struct {
	stopping  atomic.Bool
	running   sync.WaitGroup
	mutex     sync.Mutex
	calls     []string
	answering map[uint64]bool
	failures  map[string]string
}

// openFaults runs readers and writers until they are stopped, and reports each of their calls.
func openFaults(arguments []string) func(string) []string {
	config := clientv3.Config{Endpoints: strings.Split(arguments[0], ",")}
	if len(arguments) > 1 {
		trust(&config, arguments[1])
	}
	client := connect(config)
	clients := map[string]*clientv3.Client{arguments[0]: client}
	var current *callers
	var watching watchers
	return func(command string) []string {
		words := strings.Fields(command)
		switch words[0] {
		case "clock":
			return []string{strconv.FormatInt(nanoTime(), 10)}
		case "use":
			if clients[words[1]] == nil {
				config.Endpoints = strings.Split(words[1], ",")
				clients[words[1]] = connect(config)
			}
			client = clients[words[1]]
			return []string{"using"}
		case "start":
			var options []clientv3.OpOption
			if len(words) > 5 && words[5] == "serializable" {
				options = append(options, clientv3.WithSerializable())
			}
			current = start(client, words[1], number(words[2]), number(words[3]), time.Duration(number(words[4]))*time.Millisecond, options)
			return []string{"started"}
		case "watch":
			config.Endpoints = strings.Split(words[1], ",")
			watching.add(connect(config), words[2])
			return []string{"watching"}
		case "heard":
			return watching.events()
		case "answering":
			return []string{current.takeAnswering()}
		case "failures":
			return []string{current.lastFailures()}
		default:
			return counted(current.stop())
		}
	}
}

func trust(config *clientv3.Config, ca string) {
	tls, err := transport.TLSInfo{TrustedCAFile: ca}.ClientConfig()
	check(err)
	config.TLS = tls
}

// watchers are clients with one watch each, and the events that they have had.
type watchers struct {
	mutex sync.Mutex
	count int
	heard []string
}

// add starts a watch that asks for a leader, and starts it again where it was if etcd ends it for lack of one.
func (all *watchers) add(client *clientv3.Client, key string) {
	index := all.count
	all.count++
	go func() {
		var next int64
		for ; client.Ctx().Err() == nil; time.Sleep(50 * time.Millisecond) {
			for response := range client.Watch(clientv3.WithRequireLeader(context.Background()), key, clientv3.WithRev(next)) {
				for _, event := range response.Events {
					next = event.Kv.ModRevision + 1
					all.mutex.Lock()
					all.heard = append(all.heard, fmt.Sprintf("%d %d %s", index, nanoTime(), event.Kv.Value))
					all.mutex.Unlock()
				}
			}
		}
	}()
}

func (all *watchers) events() []string {
	all.mutex.Lock()
	defer all.mutex.Unlock()
	return counted(all.heard)
}

// counted returns the number of the lines, followed by the lines.
func counted(lines []string) []string {
	return append([]string{strconv.Itoa(len(lines))}, lines...)
}

func start(client *clientv3.Client, prefix string, readers, writers int, pause time.Duration, readOptions []clientv3.OpOption) *callers {
	all := &callers{answering: map[uint64]bool{}, failures: map[string]string{}}
	for i := range readers {
		all.running.Go(func() {
			all.repeat("READ", i, pause, func(ctx context.Context, _ int) (uint64, error) {
				found, err := client.Get(ctx, prefix+"/read", readOptions...)
				if err != nil {
					return 0, err
				}
				return found.Header.MemberId, nil
			})
		})
	}
	for i := range writers {
		all.running.Go(func() {
			all.repeat("WRITE", i, pause, func(ctx context.Context, value int) (uint64, error) {
				done, err := client.Put(ctx, prefix+"/"+strconv.Itoa(i), strconv.Itoa(value))
				if err != nil {
					return 0, err
				}
				return done.Header.MemberId, nil
			})
		})
	}
	return all
}

func (all *callers) repeat(operation string, caller int, pause time.Duration, call func(context.Context, int) (uint64, error)) {
	var own []string
	for !all.stopping.Load() {
		ctx, cancel := context.WithTimeout(context.Background(), limit)
		begin := nanoTime()
		member, err := call(ctx, len(own))
		end := nanoTime()
		cancel()
		all.mutex.Lock()
		result := "SUCCEEDED"
		if err == nil {
			all.answering[member] = true
		} else {
			result = "FAILED"
			all.failures[operation] = strings.ReplaceAll(err.Error(), "\n", " ")
		}
		all.mutex.Unlock()
		// Java reads the id as a signed number
		own = append(own, fmt.Sprintf("%s %d %d %d %d %s", operation, caller, begin, end, int64(member), result))
		time.Sleep(pause)
	}
	all.mutex.Lock()
	all.calls = append(all.calls, own...)
	all.mutex.Unlock()
}

// stop waits for the calls in flight, and returns all calls.
func (all *callers) stop() []string {
	all.stopping.Store(true)
	all.running.Wait()
	return all.calls
}

func (all *callers) takeAnswering() string {
	all.mutex.Lock()
	defer all.mutex.Unlock()
	var members []string
	for member := range all.answering {
		members = append(members, strconv.FormatInt(int64(member), 10))
	}
	all.answering = map[uint64]bool{}
	return strings.Join(members, " ")
}

func (all *callers) lastFailures() string {
	all.mutex.Lock()
	defer all.mutex.Unlock()
	return fmt.Sprint(all.failures)
}

// nanoTime has the same origin as System.nanoTime of Java on Linux.
func nanoTime() int64 {
	var now unix.Timespec
	check(unix.ClockGettime(unix.CLOCK_MONOTONIC, &now))
	return now.Nano()
}
