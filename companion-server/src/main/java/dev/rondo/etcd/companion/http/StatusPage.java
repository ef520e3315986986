package dev.rondo.etcd.companion.http;

import dev.rondo.etcd.companion.engine.Engine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A page that reports the state of a member. */
public interface StatusPage {
  /** Returns etcd's pages by their paths. */
  static Map<String, StatusPage> allOf(Engine engine) {
    var pages = new HashMap<>(ProbePage.allOf(engine));
    pages.put("/health", new HealthPage(engine));
    pages.put("/metrics", new MetricsPage(engine));
    pages.put(VersionPage.PATH, new VersionPage());
    return Map.copyOf(pages);
  }

  /** Returns the page for the parameters of a query. Does not block. */
  CompletableFuture<HttpReply> render(Map<String, List<String>> parameters);
}
