package dev.rondo.etcd.companion.console;

import com.google.gson.JsonObject;
import dev.rondo.etcd.companion.http.HttpReply;
import dev.rondo.etcd.companion.http.IncomingRequest;
import dev.rondo.etcd.companion.http.RequestHandler;
import dev.rondo.etcd.companion.http.ResponseWriter;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Routes the requests of the console. */
final class ConsoleRoutes implements RequestHandler {
  private static final Logger log = LoggerFactory.getLogger(ConsoleRoutes.class);
  private static final Pattern ACTION = Pattern.compile("/members/([^/]+)/([^/]+)");
  private static final String FORGET_TOKENS = "/tokens/forget";
  private static final Set<String> READABLE = Set.of("/", "/members", "/events");

  private final ControlledCluster cluster;
  private final ConsoleAccess access;
  private final FrameStreams streams;
  private final Executor actions;

  /** {@code actions} has one thread, so that of two equal requests the second is refused. */
  ConsoleRoutes(
      ControlledCluster cluster, ConsoleAccess access, FrameStreams streams, Executor actions) {
    this.cluster = cluster;
    this.access = access;
    this.streams = streams;
    this.actions = actions;
  }

  @Override
  public void serve(IncomingRequest request, ResponseWriter writer) {
    try {
      access.checkHost(request);
      if (!request.path().equals("/")) { // other sites may link to the page, which has no data
        access.checkOrigin(request);
      }
      route(request, writer);
    } catch (ConsoleRefusal refusal) {
      writer.send(refusal.reply());
    }
  }

  private void route(IncomingRequest request, ResponseWriter writer) throws ConsoleRefusal {
    var action = ACTION.matcher(request.path());
    boolean isAction = action.matches() || request.path().equals(FORGET_TOKENS);
    if (!isAction && !READABLE.contains(request.path())) {
      throw new ConsoleRefusal(
          HttpResponseStatus.NOT_FOUND,
          "no such path; use one of: /, /members, /events, /members/NAME/ACTION, " + FORGET_TOKENS);
    }
    var method = isAction ? "POST" : "GET";
    if (!request.method().equals(method)) {
      var refusal = new ConsoleRefusal(HttpResponseStatus.METHOD_NOT_ALLOWED, "use " + method);
      writer.send(refusal.reply().with("allow", method));
    } else if (isAction) {
      access.checkToken(request);
      if (action.matches()) {
        act(ActionRequest.parse(action.group(1), action.group(2), request.parameters()), writer);
      } else {
        cluster.forgetTokens();
        writer.send(HttpReply.json(HttpResponseStatus.OK, new JsonObject()));
      }
    } else {
      read(request, writer);
    }
  }

  private void read(IncomingRequest request, ResponseWriter writer) throws ConsoleRefusal {
    switch (request.path()) {
      case "/members" ->
          writer.send(
              HttpReply.json(HttpResponseStatus.OK, MemberSnapshot.toJson(cluster.members())));
      case "/events" -> streams.open(writer, ConsoleAccess.isFromPage(request));
      default -> writer.send(ConsolePage.live());
    }
  }

  private void act(ActionRequest request, ResponseWriter writer) {
    var unused =
        CompletableFuture.supplyAsync(() -> request.applyTo(cluster), actions)
            .exceptionally(ConsoleRoutes::failed)
            .thenAcceptAsync(writer::send, writer.loop());
  }

  private static HttpReply failed(Throwable cause) {
    log.warn("a console action failed; this is probably a bug in the companion", cause);
    return new ConsoleRefusal(
            HttpResponseStatus.INTERNAL_SERVER_ERROR,
            "the action failed because of an internal error; see the log")
        .reply();
  }
}
