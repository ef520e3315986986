package dev.rondo.etcd.balancer.call;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.internal.KeyText;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An etcd permission that a request needs. {@link PermissionAdvice} turns it into an {@code
 * etcdctl} command.
 *
 * @param range the key range as the server sees it, including any namespace prefix
 * @param type {@code read}, {@code write} or {@code readwrite}
 */
record RequiredPermission(KeyRange range, String type) {
  private static final String READ = "read";
  private static final String WRITE = "write";
  private static final String READ_WRITE = "readwrite";
  private static final Pattern PLAIN_WORD = Pattern.compile("\"[\\w/.:@+,-]+\"");

  /**
   * Returns the permissions for the keys in a request, omitting each permission that a wider one
   * implies.
   */
  static List<RequiredPermission> of(Object request) {
    Map<KeyRange, String> types = new LinkedHashMap<>();
    each(request)
        .forEach(
            next ->
                types.merge(
                    next.range, next.type, (one, other) -> one.equals(other) ? one : READ_WRITE));
    List<RequiredPermission> all = new ArrayList<>();
    types.forEach((range, type) -> all.add(new RequiredPermission(range, type)));
    List<RequiredPermission> ranges = all.stream().filter(one -> !one.range.isSingleKey()).toList();
    return all.stream().filter(one -> ranges.stream().noneMatch(one::followsFrom)).toList();
  }

  private static Stream<RequiredPermission> each(Object request) {
    if (request instanceof RangeRequest get) {
      return one(get.getKey(), get.getRangeEnd(), READ);
    }
    if (request instanceof PutRequest put) {
      return one(put.getKey(), ByteString.EMPTY, put.getPrevKv() ? READ_WRITE : WRITE);
    }
    if (request instanceof DeleteRangeRequest delete) {
      return one(delete.getKey(), delete.getRangeEnd(), delete.getPrevKv() ? READ_WRITE : WRITE);
    }
    if (request instanceof TxnRequest txn) {
      return Stream.concat(
          txn.getCompareList().stream()
              .flatMap(compare -> one(compare.getKey(), compare.getRangeEnd(), READ)),
          Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
              .flatMap(RequiredPermission::inTxn));
    }
    return Stream.empty();
  }

  private static Stream<RequiredPermission> inTxn(RequestOp op) {
    return switch (op.getRequestCase()) {
      case REQUEST_RANGE -> each(op.getRequestRange());
      case REQUEST_PUT -> inTxn(op.getRequestPut());
      case REQUEST_DELETE_RANGE -> each(op.getRequestDeleteRange());
      case REQUEST_TXN, REQUEST_NOT_SET -> each(op.getRequestTxn());
    };
  }

  /**
   * Returns the permission for a put inside a transaction. If the key's last segment contains the
   * lease ID, as a lock key does, the key will be different next time. In that case, this method
   * returns a permission for the key's whole prefix.
   */
  private static Stream<RequiredPermission> inTxn(PutRequest put) {
    String key = put.getKey().toString(ISO_8859_1); // one character per byte
    int name = key.lastIndexOf('/') + 1;
    if (put.getLease() == 0
        || name == 0
        || key.indexOf(Long.toHexString(put.getLease()), name) < 0) {
      return each(put);
    }
    Bytes prefix = Wire.bytes(put.getKey().substring(0, name));
    return Stream.of(new RequiredPermission(KeyRange.prefix(prefix), READ_WRITE));
  }

  private static Stream<RequiredPermission> one(ByteString key, ByteString end, String type) {
    return key.isEmpty()
        ? Stream.empty()
        : Stream.of(new RequiredPermission(new KeyRange(Wire.bytes(key), Wire.bytes(end)), type));
  }

  private boolean followsFrom(RequiredPermission wider) {
    return !equals(wider)
        && (wider.type.equals(type) || wider.type.equals(READ_WRITE))
        && wider.range.contains(range.start())
        && (range.isSingleKey() || (!range.isOpenEnded() && wider.range.contains(range.end())));
  }

  /** Returns the arguments that follow the role in {@code etcdctl role grant-permission}. */
  String arguments() {
    if (range.equals(KeyRange.all())) {
      return type + " --prefix ''";
    }
    String start =
        (isLikeFlag(range.start()) || isLikeFlag(range.end()) ? "-- " : "") + word(range.start());
    if (range.isSingleKey()) {
      return type + " " + start;
    }
    if (range.isOpenEnded()) {
      return type + " --from-key " + start;
    }
    return range.equals(KeyRange.prefix(range.start()))
        ? type + " --prefix " + start
        : type + " " + start + " " + word(range.end());
  }

  private static boolean isLikeFlag(Bytes key) {
    return key.startsWith(Bytes.utf8("-"));
  }

  /**
   * Quotes a key as a single shell word in which nothing is expanded. {@code KeyText} uses Go's
   * escape sequences, which Bash understands inside {@code $'...'}.
   */
  private static String word(Bytes key) {
    String quoted = KeyText.of(key);
    int end = quoted.lastIndexOf('"');
    String text = quoted.substring(1, end);
    return PLAIN_WORD.matcher(quoted).matches()
        ? text
        : "$'" + text.replace("'", "\\x27") + "'" + quoted.substring(end + 1);
  }
}
