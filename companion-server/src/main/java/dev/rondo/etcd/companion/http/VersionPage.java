package dev.rondo.etcd.companion.http;

import com.google.gson.JsonObject;
import dev.rondo.etcd.companion.engine.Engine;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** {@code /version}, by which clients choose the prefix of the gateway's paths. */
final class VersionPage implements StatusPage {
  static final String PATH = "/version";

  /** The version without its patch number. */
  static final String MINOR_VERSION = Engine.VERSION.substring(0, Engine.VERSION.lastIndexOf('.'));

  @Override
  public CompletableFuture<HttpReply> render(Map<String, List<String>> parameters) {
    var versions = new JsonObject();
    versions.addProperty("etcdserver", Engine.VERSION);
    versions.addProperty("etcdcluster", MINOR_VERSION + ".0");
    return CompletableFuture.completedFuture(HttpReply.json(HttpResponseStatus.OK, versions));
  }
}
