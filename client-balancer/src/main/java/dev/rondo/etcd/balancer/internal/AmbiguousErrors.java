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

/**
 * Interprets errors that have more than one possible meaning, by looking at the request that caused
 * them.
 */
public final class AmbiguousErrors {
  private static final Pattern SIZE = Pattern.compile("larger than max \\((\\d{1,18}) vs");

  private AmbiguousErrors() {}

  /**
   * Returns whether a "larger than max" error from gRPC for Go is about the response rather than
   * the request. etcd sends this error for a request that is too large, but a proxy sends the same
   * text if a member's response is too large for the proxy. The error is about the response if the
   * size that it reports exceeds the size of the request.
   */
  public static boolean isAboutResponse(String error, Object request) {
    Matcher size = SIZE.matcher(error);
    return size.find()
        && request instanceof MessageLite sent
        && Long.parseLong(size.group(1)) > sent.getSerializedSize();
  }

  /**
   * Returns what is known about the outcome of {@code request} after a server has responded with
   * the error {@code code}. This is the code's usual outcome, unless the error {@linkplain
   * #mayBeAboutGet may be about a get} in a transaction.
   */
  public static WriteOutcome outcome(Code code, Object request) {
    return mayBeAboutGet(code, request) ? WriteOutcome.UNKNOWN : code.outcome();
  }

  /**
   * Returns whether the error {@code code} may mean that etcd has rejected only a get inside a
   * transaction, so that the transaction's writes may have been applied.
   *
   * <p>Before etcd 3.7, only the member that answers the request checks the gets of a transaction,
   * unless they are in a nested transaction. If that member rejects a get, all other members still
   * apply the writes. The client prevents that if it has credentials. But it cannot know that a
   * proxy or a gRPC interceptor authenticates on its behalf.
   */
  public static boolean mayBeAboutGet(Code code, Object request) {
    return code == Code.PERMISSION_DENIED
        && request instanceof TxnRequest txn
        && gets(txn).anyMatch(get -> !isCompared(get, txn));
  }

  /**
   * Returns whether the transaction also has a comparison on the range that {@code get} reads. A
   * comparison needs the same permission as a get, and all members check comparisons. So if that
   * permission is missing, no member applies the transaction.
   */
  public static boolean isCompared(RangeRequest get, TxnRequest txn) {
    return txn.getCompareList().stream()
        .anyMatch(
            compare ->
                compare.getKey().equals(get.getKey())
                    && compare.getRangeEnd().equals(get.getRangeEnd()));
  }

  /** Returns the gets in both branches of a transaction, except for nested gets. */
  public static Stream<RangeRequest> gets(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .filter(RequestOp::hasRequestRange)
        .map(RequestOp::getRequestRange);
  }
}
