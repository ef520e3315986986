package main

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"google.golang.org/grpc"
)

// These are the constants of ClientGroup in Java.
const (
	watchedKey = "watched"
	callPause  = 500 * time.Millisecond
	ttlSeconds = 5
)

// group is some clients with the same endpoints.
type group struct {
	name     string
	config   clientv3.Config
	clients  []*clientv3.Client
	callers  []*callers
	watching watchers
}

// openGroups accepts the commands of GroupWorker in Java, except for those about newcomers.
func openGroups([]string) func(string) []string {
	groups := map[string]*group{}
	return func(command string) []string {
		words := strings.Fields(command)
		if words[0] == "clock" {
			return []string{strconv.FormatInt(nanoTime(), 10)}
		}
		if words[0] == "group" {
			groups[words[1]] = &group{name: words[1], config: configure(words[2], words[3], words[4], words[5])}
			return counted(nil)
		}
		chosen := groups[words[1]]
		switch words[0] {
		case "work":
			chosen.work(number(words[2]))
		case "idle":
			chosen.idle(number(words[2]))
		case "heard":
			return chosen.watching.events()
		case "stop":
			return counted(chosen.stop())
		case "failures":
			return counted(chosen.failures())
		case "close":
			for _, client := range chosen.clients {
				client.Close()
			}
			delete(groups, words[1])
		default:
			check(fmt.Errorf("unknown command %s", command))
		}
		return counted(nil)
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
		trust(&config, ca)
	}
	return config
}

func (all *group) open() *clientv3.Client {
	client := connect(all.config)
	all.clients = append(all.clients, client)
	return client
}

func (all *group) openAndRead() *clientv3.Client {
	client := all.open()
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	_, err := client.Get(ctx, watchedKey)
	check(err)
	return client
}

func (all *group) work(count int) {
	for i := range count {
		all.callers = append(all.callers, start(all.openAndRead(), fmt.Sprintf("calls/%s/%d", all.name, i), 1, 1, callPause, nil))
	}
	for i := range count {
		hold(all.open(), fmt.Sprintf("leases/%s/%d", all.name, i), fmt.Sprintf("locks/%s/%d", all.name, i))
	}
	for range count {
		all.watching.add(all.open(), watchedKey)
	}
}

func hold(client *clientv3.Client, key, lock string) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	kept, err := concurrency.NewSession(client, concurrency.WithTTL(ttlSeconds))
	check(err)
	_, err = client.Put(ctx, key, "", clientv3.WithLease(kept.Lease()))
	check(err)
	session, err := concurrency.NewSession(client, concurrency.WithTTL(ttlSeconds))
	check(err)
	check(concurrency.NewMutex(session, lock).Lock(ctx))
}

func (all *group) idle(count int) {
	for range count {
		all.watching.add(all.openAndRead(), watchedKey)
	}
}

func (all *group) stop() []string {
	for _, each := range all.callers {
		each.stopping.Store(true)
	}
	var calls []string
	for _, each := range all.callers {
		calls = append(calls, each.stop()...)
	}
	return calls
}

func (all *group) failures() []string {
	var lines []string
	for _, each := range all.callers {
		lines = append(lines, each.lastFailures())
	}
	return lines
}
