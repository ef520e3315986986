package main

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// callers make calls in the background until they are stopped, and record them, as FaultCallers in Java.
type callers struct {
	stopping atomic.Bool
	running  sync.WaitGroup
	failures sync.Map   // the last one of each operation
	mutex    sync.Mutex // guards calls
	calls    []string
}

// repeat takes the components of CallPace in Java: without threads, calls start at a fixed rate.
func (all *callers) repeat(operation string, threads int, interval time.Duration, call func(context.Context, string, int) (int64, error)) {
	var started atomic.Int64
	record := func(due int64) {
		ctx, cancel := context.WithTimeout(context.Background(), limit)
		defer cancel()
		member, err := call(ctx, operation, int(started.Add(1)-1))
		line := fmt.Sprintf("%s %d %d %d", operation, due, nanoTime(), member)
		if err != nil {
			all.failures.Store(operation, strings.ReplaceAll(err.Error(), "\n", " "))
		}
		all.mutex.Lock()
		defer all.mutex.Unlock()
		all.calls = append(all.calls, line)
	}
	if threads == 0 {
		all.running.Go(func() {
			for due := nanoTime(); !all.stopping.Load(); due += int64(interval) {
				all.running.Go(func() { record(due) })
				time.Sleep(time.Duration(due-nanoTime()) + interval)
			}
		})
	}
	for range threads {
		all.running.Go(func() {
			for ; !all.stopping.Load(); time.Sleep(interval) {
				record(nanoTime())
			}
		})
	}
}

// stop waits for the calls in flight, and returns all calls.
func (all *callers) stop() []string {
	all.stopping.Store(true)
	all.running.Wait()
	return all.calls
}

func (all *callers) lastFailures() []string {
	var lines []string
	for operation, failure := range all.failures.Range {
		lines = append(lines, fmt.Sprint(operation, ": ", failure))
	}
	return lines
}

// nanoTime has the same origin as System.nanoTime of Java on Linux.
func nanoTime() int64 {
	var now unix.Timespec
	check(unix.ClockGettime(unix.CLOCK_MONOTONIC, &now))
	return now.Nano()
}
