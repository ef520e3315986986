/**
 * The types that all Rondo clients share: {@link dev.rondo.etcd.api.Bytes keys and values}, {@link
 * dev.rondo.etcd.api.KeyRange key ranges}, IDs and revisions, {@link dev.rondo.etcd.api.Codec
 * codecs}, {@link dev.rondo.etcd.api.CallSettings call settings} and {@link
 * dev.rondo.etcd.api.EtcdException exceptions}.
 *
 * <p>Start with {@code Bytes} and {@code KeyRange} for requests, {@code KeyValue} for results, and
 * {@code EtcdException} with its {@code Code} for errors.
 */
@NullMarked
package dev.rondo.etcd.api;

import org.jspecify.annotations.NullMarked;
