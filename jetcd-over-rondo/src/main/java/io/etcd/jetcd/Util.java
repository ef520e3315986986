package io.etcd.jetcd;

import java.net.URI;
import java.util.Collection;
import java.util.List;

/**
 * Parses endpoint URLs.
 *
 * @deprecated this is the name from before jetcd 0.7; use {@link io.etcd.jetcd.support.Util}
 */
@Deprecated
public final class Util {
  private Util() {}

  /** Parses each string in {@code urls} as a URI. */
  public static List<URI> toURIs(Collection<String> urls) {
    return io.etcd.jetcd.support.Util.toURIs(urls);
  }
}
