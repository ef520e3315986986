// Program peer registers a server, or calls one, with etcd's own packages for naming.
//
// Usage: peer ENDPOINT serve|call TARGET
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
	"go.etcd.io/etcd/client/v3/naming/resolver"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
)

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	client := must(clientv3.NewFromURL(os.Args[1]))
	if os.Args[2] == "serve" {
		serve(ctx, client, os.Args[3])
	} else {
		call(ctx, client, os.Args[3])
	}
}

// serve is registered until its input ends, and goes on serving after that.
func serve(ctx context.Context, client *clientv3.Client, target string) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	server := grpc.NewServer()
	healthpb.RegisterHealthServer(server, health.NewServer())
	go func() { check(server.Serve(listener)) }()

	manager := must(endpoints.NewManager(client, target))
	self := endpoints.Endpoint{Addr: listener.Addr().String(), Metadata: map[string]string{"language": "go"}}
	key := target + "/" + self.Addr
	check(manager.AddEndpoint(ctx, key, self, clientv3.WithLease(must(client.Grant(ctx, 60)).ID)))
	must(io.ReadAll(os.Stdin))
	check(manager.DeleteEndpoint(ctx, key))
	<-ctx.Done()
}

// call makes one call, and prints the endpoints.
func call(ctx context.Context, client *clientv3.Client, target string) {
	channel := must(grpc.NewClient("etcd:///"+target,
		grpc.WithResolvers(must(resolver.NewBuilder(client))),
		grpc.WithTransportCredentials(insecure.NewCredentials())))
	must(healthpb.NewHealthClient(channel).Check(ctx, &healthpb.HealthCheckRequest{}))
	for _, endpoint := range must(must(endpoints.NewManager(client, target)).List(ctx)) {
		fmt.Println(endpoint.Addr, endpoint.Metadata)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
