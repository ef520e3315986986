package dev.rondo.etcd.testing.browser;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Speaks the DevTools protocol with a browser: JSON messages that end with a zero byte. For one
 * thread.
 */
final class DevToolsPipe {
  private static final int PATIENCE_SECONDS = 90;
  private static final Gson GSON = new Gson();

  private final Process browser;
  private final BlockingQueue<JsonObject> responses = new LinkedBlockingQueue<>();
  private final List<JsonObject> events = new CopyOnWriteArrayList<>();
  private @Nullable String session;
  private int lastId;

  DevToolsPipe(Process browser) {
    this.browser = browser;
    var reader = new Thread(this::read, "browser-reader");
    reader.setDaemon(true);
    reader.start();
  }

  private void read() {
    try (var messages = new Scanner(browser.getInputStream(), UTF_8).useDelimiter("\0")) {
      while (messages.hasNext()) {
        var message = JsonParser.parseString(messages.next()).getAsJsonObject();
        (message.has("id") ? responses : events).add(message);
      }
    }
    responses.add(GSON.toJsonTree(Map.of("error", "the browser has ended")).getAsJsonObject());
  }

  /** Opens a tab, to which all further commands go. */
  void openTab() {
    var tab = send("Target.createTarget", Map.of("url", "about:blank")).get("targetId");
    session =
        send("Target.attachToTarget", Map.of("targetId", tab, "flatten", true))
            .get("sessionId")
            .getAsString();
  }

  /** Sends a command, and waits for its result. */
  JsonObject send(String method, Map<String, ?> parameters) {
    var command =
        new HashMap<String, Object>(Map.of("id", ++lastId, "method", method, "params", parameters));
    if (session != null) {
      command.put("sessionId", session);
    }
    try {
      browser.getOutputStream().write((GSON.toJson(command) + "\0").getBytes(UTF_8));
      browser.getOutputStream().flush();
      var response = responses.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
      if (response == null || response.has("error")) {
        throw new IllegalStateException(
            method + (response == null ? " timed out" : " failed: " + response));
      }
      return response.getAsJsonObject("result");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot send " + method + " to the browser", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted in " + method, e);
    }
  }

  /** Returns the parameters of all events with this name since {@link #forgetEvents}. */
  Stream<JsonObject> events(String name) {
    return events.stream()
        .filter(event -> event.get("method").getAsString().equals(name))
        .map(event -> event.getAsJsonObject("params"));
  }

  void forgetEvents() {
    events.clear();
  }
}
