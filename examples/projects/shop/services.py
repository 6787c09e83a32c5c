"""The connections of the shop. Each host has the name of its role in the scenario."""

import psycopg
import redis

ERRORS = (psycopg.OperationalError, redis.RedisError)

queue = redis.Redis("queue", socket_timeout=3, socket_connect_timeout=3, decode_responses=True)


def connect() -> psycopg.Connection:
    timeouts = "connect_timeout=3 tcp_user_timeout=3000 keepalives_idle=3 keepalives_interval=1"
    return psycopg.connect(f"host=database user=postgres {timeouts}", autocommit=True)
