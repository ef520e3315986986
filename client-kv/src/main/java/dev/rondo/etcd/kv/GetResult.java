package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import java.util.Optional;

/**
 * The result of reading one key. A watch from {@code header().revision().next()} delivers exactly
 * the changes after this read, whether the key exists or not.
 *
 * @param header the response header
 * @param kv the key and its value; empty if the key does not exist
 */
public record GetResult(ResponseHeader header, Optional<KeyValue> kv) {}
