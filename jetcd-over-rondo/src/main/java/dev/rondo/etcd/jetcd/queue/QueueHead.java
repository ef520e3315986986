package dev.rondo.etcd.jetcd.queue;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;

/** The oldest key of a queue, which holds the lock or leads, and the response that has shown it. */
public record QueueHead(ResponseHeader header, KeyValue kv) {}
