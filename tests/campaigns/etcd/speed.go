// Runs one workload with etcd's Go client, and prints the operations per second.
//
//	speed WORKLOAD OPERATIONS ENDPOINT…
package main

import (
	"context"
	"fmt"
	"log"
	"math/rand"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
	health "google.golang.org/grpc/health/grpc_health_v1"
)

type workload struct {
	callers int
	prepare func(client *clientv3.Client) (operation func())
}

var workloads = map[string]workload{
	"watches":    {3, watch},
	"renewals":   {100, renew},
	"stm-reads":  {100, transact(false)},
	"stm-writes": {100, transact(true)},
	"empty":      {100, check},
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func randomKey() string { return fmt.Sprint("key/", rand.Intn(10000)) }

// Each caller has one stream. Watch returns when the server has created the watcher.
func watch(client *clientv3.Client) func() {
	return func() {
		created := <-client.Watch(context.Background(), randomKey(), clientv3.WithCreatedNotify())
		if !created.Created || created.Canceled {
			log.Fatal("the watcher was refused: ", created.Err())
		}
	}
}

// As in etcd's own benchmark, each renewal opens a stream.
func renew(client *clientv3.Client) func() {
	lease, err := client.Grant(context.Background(), 20)
	must(err)
	return func() {
		_, err := client.KeepAliveOnce(context.Background(), lease.ID)
		must(err)
	}
}

// A transaction reads a key, and may write it. The isolation is the default of etcd's own benchmark.
func transact(writes bool) func(*clientv3.Client) func() {
	return func(client *clientv3.Client) func() {
		return func() {
			key := randomKey()
			_, err := concurrency.NewSTM(client, func(stm concurrency.STM) error {
				if stm.Get(key); writes {
					stm.Put(key, "a value")
				}
				return nil
			}, concurrency.WithIsolation(concurrency.RepeatableReads))
			must(err)
		}
	}
}

// gRPC's health check touches no data, so it shows the least that a call costs.
func check(client *clientv3.Client) func() {
	service := health.NewHealthClient(client.ActiveConnection())
	return func() {
		_, err := service.Check(context.Background(), &health.HealthCheckRequest{})
		must(err)
	}
}

func main() {
	chosen := workloads[os.Args[1]]
	total, err := strconv.ParseInt(os.Args[2], 10, 64)
	must(err)
	var clients []*clientv3.Client
	for _, endpoint := range os.Args[3:] {
		client, err := clientv3.NewFromURL(endpoint)
		must(err)
		_, err = client.Get(context.Background(), "connect")
		must(err)
		clients = append(clients, client)
	}

	operations := make([]func(), chosen.callers)
	for at := range operations {
		operations[at] = chosen.prepare(clients[at%len(clients)])
	}

	var callers sync.WaitGroup
	left, began := total, time.Now()
	for _, operation := range operations {
		callers.Add(1)
		go func(operation func()) {
			defer callers.Done()
			for atomic.AddInt64(&left, -1) >= 0 {
				operation()
			}
		}(operation)
	}
	callers.Wait()
	fmt.Println(float64(total) / time.Since(began).Seconds())
}
