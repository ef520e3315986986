package dev.rondo.etcd.balancer.internal;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Interprets errors whose meaning depends on the request. */
public final class AmbiguousErrors {
  private static final Pattern SIZE = Pattern.compile("larger than max \\((\\d{1,18}) vs");

  private AmbiguousErrors() {}

  /**
   * Returns whether an error of Go's gRPC about the size of a message is not about the request. A
   * proxy sends the same text if the response of a member is too large for it.
   */
  public static boolean isAboutResponse(String error, Object request) {
    Matcher size = SIZE.matcher(error);
    return size.find()
        && request instanceof MessageLite sent
        && Long.parseLong(size.group(1)) > sent.getSerializedSize();
  }

  /** Returns whether {@code request} may have been applied although a server sent {@code code}. */
  public static WriteOutcome outcome(Code code, Object request) {
    return mayBeAboutGet(code, request) ? WriteOutcome.UNKNOWN : code.outcome();
  }

  /**
   * Returns whether {@code code} may be the refusal of a get in a transaction.
   *
   * <p>Before etcd 3.7, only the member that responds looks at the gets of a transaction, unless
   * they are nested. If it refuses one, all other members still apply the writes.
   */
  public static boolean mayBeAboutGet(Code code, Object request) {
    return switch (code) {
      case COMPACTED, FUTURE_REVISION ->
          request instanceof TxnRequest txn && gets(txn).anyMatch(get -> get.getRevision() != 0);
      case PERMISSION_DENIED ->
          request instanceof TxnRequest txn && gets(txn).anyMatch(get -> !isCompared(get, txn));
      default -> false;
    };
  }

  /** A comparison needs the same permission as a get, and all members check that. */
  private static boolean isCompared(RangeRequest get, TxnRequest txn) {
    return txn.getCompareList().stream()
        .anyMatch(
            compare ->
                compare.getKey().equals(get.getKey())
                    && compare.getRangeEnd().equals(get.getRangeEnd()));
  }

  private static Stream<RangeRequest> gets(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .filter(RequestOp::hasRequestRange)
        .map(RequestOp::getRequestRange);
  }
}
