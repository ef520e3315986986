package dev.rondo.etcd.jetcd.queue;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;

/**
 * The oldest key in a queue, whose owner holds the lock or leads the election, together with the
 * header of the response that contained the key.
 */
public record QueueHead(ResponseHeader header, KeyValue kv) {}
