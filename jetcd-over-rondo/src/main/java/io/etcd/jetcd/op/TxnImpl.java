package io.etcd.jetcd.op;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.kv.TxnResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The implementation of {@link Txn}, which collects the conditions and operations until the commit.
 * Not thread-safe.
 */
public class TxnImpl implements Txn {
  private static final List<String> ORDER = List.of("If", "Then", "Else");

  private final Function<TxnRequest, CompletableFuture<TxnResponse>> sender;
  private final ByteSequence namespace;
  private final TxnParts parts =
      new TxnParts(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
  private String last = "If";

  private TxnImpl(
      Function<TxnRequest, CompletableFuture<TxnResponse>> sender, ByteSequence namespace) {
    this.sender = sender;
    this.namespace = namespace;
  }

  /** Returns an empty transaction whose {@link #commit} passes the request to {@code sender}. */
  public static TxnImpl newTxn(
      Function<TxnRequest, CompletableFuture<TxnResponse>> sender, ByteSequence namespace) {
    return new TxnImpl(sender, namespace);
  }

  /**
   * Exists for compatibility with application tests that are placed in this package in order to
   * call this method.
   */
  static TxnImpl newTxn(Function<TxnRequest, CompletableFuture<TxnResponse>> sender) {
    return new TxnImpl(sender, ByteSequence.EMPTY);
  }

  @Override
  public TxnImpl If(Cmp... conditions) {
    return add("If", parts.conditions(), conditions);
  }

  @Override
  public TxnImpl Then(Op... ops) {
    return add("Then", parts.success(), ops);
  }

  @Override
  public TxnImpl Else(Op... ops) {
    return add("Else", parts.failure(), ops);
  }

  private <T> TxnImpl add(String clause, List<T> part, T[] added) {
    if (ORDER.indexOf(clause) < ORDER.indexOf(last)) {
      throw new IllegalArgumentException(clause + " must come before " + last);
    }
    last = clause;
    Collections.addAll(part, added);
    return this;
  }

  @Override
  public CompletableFuture<TxnResponse> commit() {
    return sender.apply(parts.message(namespace));
  }
}
