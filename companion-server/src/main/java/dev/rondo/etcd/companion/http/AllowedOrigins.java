package dev.rondo.etcd.companion.http;

import java.util.Map;
import java.util.Set;

/** The web pages that may call a member (CORS), by their origins. */
record AllowedOrigins(Set<String> origins) {
  private static final String ALL = "*";

  AllowedOrigins {
    origins = Set.copyOf(origins);
  }

  boolean allows(String origin) {
    return origins.contains(ALL) || origins.contains(origin);
  }

  /** Returns the headers that let a page of an allowed origin read a response. */
  Map<String, String> headers(String origin) {
    return Map.of(
        "access-control-allow-origin",
        origins.contains(ALL) ? ALL : origin,
        "access-control-allow-methods",
        "POST, GET, OPTIONS, PUT, DELETE",
        "access-control-allow-headers",
        "accept, content-type, authorization");
  }
}
