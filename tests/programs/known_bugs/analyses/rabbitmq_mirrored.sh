#!/bin/sh
# The set-up that makes RabbitMQ mirror all classic queues.
HOME=/tmp rabbitmqctl --erlang-cookie test set_policy all . \
  '{"ha-mode": "all", "ha-sync-mode": "automatic"}'
