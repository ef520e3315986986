package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// openLoad runs turns in which each goroutine makes one call after the other on its own key.
func openLoad(arguments []string) func(string) []string {
	client := connect(clientv3.Config{Endpoints: strings.Split(arguments[0], ",")})
	var value string
	operations := map[string]func(context.Context, string){
		"put": func(ctx context.Context, key string) {
			_, err := client.Put(ctx, key, value)
			check(err)
		},
		"get": func(ctx context.Context, key string) {
			found, err := client.Get(ctx, key)
			check(err)
			if len(found.Kvs[0].Value) != len(value) {
				check(fmt.Errorf("read %d bytes", len(found.Kvs[0].Value)))
			}
		},
	}
	return func(command string) []string {
		words := strings.Fields(command)
		value = strings.Repeat("v", number(words[3]))
		return []string{turn(operations[words[1]], number(words[2]), time.Duration(number(words[0]))*time.Millisecond)}
	}
}

// turn returns the number of calls, the elapsed time, the processor time, the 99th percentile, and 0 for the JIT compiler.
func turn(call func(context.Context, string), callers int, length time.Duration) string {
	// Calls have no deadline, which would cost time in the client and in etcd. This only ends a turn that hangs.
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer time.AfterFunc(length+limit, cancel).Stop()

	var over atomic.Bool
	var running sync.WaitGroup
	times := make([][]time.Duration, callers)
	cpuBefore, begin := cpu(), time.Now()
	for i := range callers {
		running.Go(func() {
			key := "throughput/" + strconv.Itoa(i)
			for len(times[i]) == 0 || !over.Load() {
				callBegin := time.Now()
				call(ctx, key)
				times[i] = append(times[i], time.Since(callBegin))
			}
		})
	}
	time.Sleep(length)
	over.Store(true)
	running.Wait()
	elapsed, used := time.Since(begin), cpu()-cpuBefore
	all := slices.Concat(times...)
	slices.Sort(all)
	return fmt.Sprint(len(all), elapsed.Nanoseconds(), used.Nanoseconds(), all[len(all)*99/100].Nanoseconds(), 0)
}
