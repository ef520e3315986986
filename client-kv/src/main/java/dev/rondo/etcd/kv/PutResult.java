package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import java.util.Optional;

/**
 * The result of writing a key.
 *
 * @param header the response header; its revision is the key's new mod revision
 * @param previous the key and its value before the write; empty if the key did not exist, or if
 *     {@link PutOptions#prevKv()} was not set
 */
public record PutResult(ResponseHeader header, Optional<KeyValue> previous) implements OpResult {}
