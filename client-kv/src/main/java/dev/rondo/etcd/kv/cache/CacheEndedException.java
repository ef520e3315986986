package dev.rondo.etcd.kv.cache;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.Internal;
import dev.rondo.etcd.api.internal.SizeText;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the application reads a cache that has ended, which means that the cache has
 * permanently stopped although the application did not close it. It is also thrown if a cache ends
 * while it is being opened. {@link #end} returns the reason.
 *
 * <p>The {@link #code} is {@code RESOURCE_EXHAUSTED} if the range exceeds the cache's size limits,
 * and {@code CLOSED} if the connection was closed. If the cache's request was rejected, it is the
 * code of that error.
 */
public final class CacheEndedException extends EtcdException {
  private static final long serialVersionUID = 1L;

  private final transient CacheEnd end;

  private CacheEndedException(
      CacheEnd end,
      Code code,
      @Nullable String endpoint,
      String detail,
      @Nullable Throwable cause) {
    super(code, WriteOutcome.NOT_APPLIED, new Call("cache", endpoint, 0), detail, cause);
    this.end = end;
  }

  /**
   * Creates the exception for a cache that has ended. {@code options} supplies the size limits for
   * the message.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public static CacheEndedException of(CacheEnd end, CacheOptions options) {
    if (end instanceof CacheEnd.Exceeded exceeded) {
      String detail =
          ("the range has at least %d keys and %s, but the cache is limited to %d keys and %s;"
                  + " raise maxKeys or maxBytes, or cache a smaller range")
              .formatted(
                  exceeded.keys(),
                  SizeText.of(exceeded.bytes()),
                  options.maxKeys(),
                  SizeText.of(options.maxBytes()));
      return new CacheEndedException(end, Code.RESOURCE_EXHAUSTED, null, detail, null);
    }
    if (end instanceof CacheEnd.Refused refused) {
      EtcdException failure = refused.failure();
      String where = failure.endpoint().orElse(null);
      String detail = "the request to read or watch the range was rejected: " + failure.reason();
      return new CacheEndedException(end, failure.code(), where, detail, failure);
    }
    return new CacheEndedException(end, Code.CLOSED, null, "the client was closed", null);
  }

  /** Returns why the cache ended. */
  public CacheEnd end() {
    return end;
  }
}
