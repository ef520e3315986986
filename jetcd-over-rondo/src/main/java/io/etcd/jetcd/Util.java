package io.etcd.jetcd;

import java.net.URI;
import java.util.Collection;
import java.util.List;

/**
 * Parses endpoints.
 *
 * @deprecated the name that {@link io.etcd.jetcd.support.Util} had before jetcd 0.7
 */
@Deprecated
public final class Util {
  private Util() {}

  /** Parses each of {@code urls}. */
  public static List<URI> toURIs(Collection<String> urls) {
    return io.etcd.jetcd.support.Util.toURIs(urls);
  }
}
