seedbed_test(redis_cluster DEPENDS seedbed::redis_cluster LABELS slow)

# Debian's python3-redis is installed for Debian's interpreter only.
seedbed_python_suites(RedisClients real_clients_test.py)
