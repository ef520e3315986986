package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import java.util.Optional;

/**
 * The result of reading one key, together with the response header. A watch that starts at {@code
 * header().revision().next()} delivers exactly the changes that were made after this read, whether
 * or not the key existed.
 *
 * @param header the response header
 * @param kv the key and its value; empty if the key does not exist
 */
public record GetResult(ResponseHeader header, Optional<KeyValue> kv) {}
