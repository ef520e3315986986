// Runs etcd's own client for Go in the benchmarks: as the workers for the Java clients do, it reads commands from standard
// input and writes the results to standard output.
package main

import (
	"bufio"
	"fmt"
	"os"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

// limit is the timeout of every call.
const limit = 10 * time.Second

func main() {
	service := map[string]func([]string) func(string) []string{
		"cost":    openCost,
		"watches": openWatches,
		"faults":  openFaults,
		"load":    openLoad,
	}[os.Args[1]](os.Args[2:])
	fmt.Println("ready")
	commands := bufio.NewScanner(os.Stdin)
	for commands.Scan() {
		answers := bufio.NewWriter(os.Stdout)
		for _, line := range service(commands.Text()) {
			fmt.Fprintln(answers, line)
		}
		answers.Flush()
	}
}

func connect(config clientv3.Config) *clientv3.Client {
	config.Logger = zap.NewNop()
	client, err := clientv3.New(config)
	check(err)
	return client
}

// cpu returns the processor time of this process.
func cpu() time.Duration {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
