// Asynq, which runs the task of a worker that has died again after the task's timeout.
package main

import (
	"context"
	"math/rand"
	"time"

	"github.com/go-redis/redis/v7"
	"github.com/hibiken/asynq"
)

const address = "redis:6379"

func connect() Adapter {
	broker := asynq.RedisClientOpt{Addr: address}
	queue := asynq.NewClient(broker)
	results := redis.NewClient(&redis.Options{Addr: address})
	run := func(_ context.Context, task *asynq.Task) error {
		time.Sleep(time.Duration(rand.Intn(1000)) * time.Millisecond)
		return results.SAdd("items", task.Payload()).Err()
	}
	return Adapter{
		Add: func(_ context.Context, item string) error {
			_, err := queue.Enqueue(asynq.NewTask("add", []byte(item)), asynq.Timeout(time.Minute))
			return err
		},
		Read: func(context.Context) ([]string, error) { return results.SMembers("items").Result() },
		Work: func() error {
			return asynq.NewServer(broker, asynq.Config{Concurrency: 10}).Run(asynq.HandlerFunc(run))
		},
	}
}
