package dev.rondo.etcd.testing.browser;

import com.google.gson.JsonObject;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.TemporaryFolder;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One tab of a headless Chromium, which reaches no host but 127.0.0.1. For one thread. */
public final class Chromium implements AutoCloseable {
  /** A name that this browser resolves to 127.0.0.1. */
  public static final String OTHER_SITE = "other.test";

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final TemporaryFolder profile = TemporaryFolder.create("browser");
  private final Process process;
  private final DevToolsPipe pipe;

  private Chromium(String program) throws IOException {
    process =
        new ProcessBuilder(
                "sh",
                "-c",
                "exec \"$0\" \"$@\" 3<&0 4>&1 </dev/null >/dev/null 2>&1",
                program,
                "--remote-debugging-pipe", // on descriptors 3 and 4; the browser ends with it
                "--headless",
                "--no-sandbox", // which root cannot have
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-extensions",
                "--disable-background-networking",
                "--disable-component-update",
                "--no-first-run",
                "--no-proxy-server",
                "--host-resolver-rules=MAP "
                    + OTHER_SITE
                    + " 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                "--hide-scrollbars",
                "--user-data-dir=" + profile.path(),
                "about:blank")
            .start();
    pipe = new DevToolsPipe(process);
  }

  /** Starts the browser, or skips the test if there is none. */
  public static Chromium start() throws IOException {
    var browser = new Chromium(OutsideProgram.CHROMIUM.require());
    try {
      browser.pipe.openTab();
      for (var domain : List.of("Page", "Runtime", "Log")) {
        browser.pipe.send(domain + ".enable", Map.of());
      }
      return browser;
    } catch (RuntimeException e) {
      browser.close();
      throw e;
    }
  }

  /** Loads another page. */
  public void open(String url) {
    pipe.forgetEvents();
    pipe.send("Page.navigate", Map.of("url", url));
    await("document.readyState === 'complete' && location.href === new URL(`" + url + "`).href");
  }

  /**
   * Runs an action that leads to another page, such as a click, and waits until that has loaded.
   */
  public void navigateBy(Runnable action) {
    pipe.forgetEvents();
    action.run();
    Polling.await(
        "the next page", PATIENCE, () -> pipe.events("Page.loadEventFired").findAny().isPresent());
  }

  /** Sets the size of the screen, and its colour scheme: "light" or "dark". */
  public void screen(int width, int height, String scheme) {
    pipe.send(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    pipe.send(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  /**
   * Runs JavaScript in the page, and returns its primitive result, or that of its promise, as text.
   */
  public String evaluate(String script) {
    var outcome = pipe.send("Runtime.evaluate", Map.of("expression", script, "awaitPromise", true));
    if (outcome.has("exceptionDetails")) {
      throw new IllegalStateException(script + " threw " + outcome.get("result"));
    }
    var value = outcome.getAsJsonObject("result").get("value");
    return value == null || value.isJsonNull() ? "" : value.getAsString();
  }

  /** Waits until a condition in JavaScript is true. */
  public void await(String condition) {
    var afterDrawing = "new Promise(requestAnimationFrame).then(() => " + condition + ")";
    Polling.await(condition, PATIENCE, () -> evaluate(afterDrawing).equals("true"));
  }

  /** Types into the element that has the focus. */
  public void type(String text) {
    for (var key : text.split("(?<=.)(?=.)", -1)) {
      pipe.send("Input.dispatchKeyEvent", Map.of("type", "keyDown", "key", key, "text", key));
      pipe.send("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key));
    }
  }

  public void pressTab() {
    pipe.send(
        "Input.dispatchKeyEvent",
        Map.of("type", "keyDown", "key", "Tab", "windowsVirtualKeyCode", 9));
  }

  public void pressEnter() {
    pipe.send("Input.dispatchKeyEvent", Map.of("type", "keyDown", "key", "Enter", "text", "\r"));
  }

  /** Clicks whatever is at a point of the screen. */
  public void clickAt(double x, double y) {
    for (var type : List.of("mousePressed", "mouseReleased")) {
      pipe.send(
          "Input.dispatchMouseEvent",
          Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", 1));
    }
  }

  /** Writes the screen as PNG. */
  public void screenshot(Path file) throws IOException {
    var data = pipe.send("Page.captureScreenshot", Map.of()).get("data").getAsString();
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.write(file, Base64.getDecoder().decode(data));
  }

  /** Returns the uncaught exceptions of the page, and its requests that failed or were blocked. */
  public List<String> errors() {
    var logged =
        pipe.events("Log.entryAdded")
            .filter(
                event -> event.getAsJsonObject("entry").get("level").getAsString().equals("error"));
    return Stream.concat(pipe.events("Runtime.exceptionThrown"), logged)
        .map(JsonObject::toString)
        .toList();
  }

  /** Returns the bytes that the page's JavaScript uses after a garbage collection. */
  public long heapBytes() {
    pipe.send("HeapProfiler.collectGarbage", Map.of());
    return pipe.send("Runtime.getHeapUsage", Map.of()).get("usedSize").getAsLong();
  }

  /** Ends the browser in order, so that none of its processes writes to the profile any more. */
  @Override
  public void close() throws IOException {
    var helpers = process.descendants().toList();
    try (profile) {
      process.getOutputStream().close();
      process.onExit().completeOnTimeout(process, PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
      process.destroyForcibly();
      helpers.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
