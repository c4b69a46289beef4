// The client go-redis. It repeats commands by default, so an add must be idempotent.
package main

import (
	"context"

	"github.com/redis/go-redis/v9"
)

func connect() Adapter {
	store := redis.NewClient(&redis.Options{Addr: "redis:6379", ReadTimeout: deadline})
	return Adapter{
		Add: func(ctx context.Context, item string) error {
			return store.SAdd(ctx, "items", item).Err()
		},
		Echo: func(ctx context.Context, text string) (string, error) {
			return store.Echo(ctx, text).Result()
		},
		Read: func(ctx context.Context) ([]string, error) {
			return store.SMembers(ctx, "items").Result()
		},
	}
}
