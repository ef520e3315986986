package dev.rondo.etcd.benchmarks.setup;

import dev.rondo.etcd.benchmarks.faults.CallPace;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Some clients in a {@link ClientProcess}. {@code GroupWorker} describes the commands. */
public record RemoteGroup(ClientProcess process, String name) {
  /** Lets each client read once, and returns the members that responded. */
  public List<Long> connect() throws IOException {
    return request("connect").stream().map(Long::valueOf).toList();
  }

  public void keep(Duration ttl) throws IOException {
    request("keep", ttl.toMillis());
  }

  public void hold(Duration ttl) throws IOException {
    request("hold", ttl.toMillis());
  }

  public void watch() throws IOException {
    request("watch");
  }

  public void call(CalledOperation operation, CallPace pace) throws IOException {
    request("call", operation, pace.threads(), pace.interval().toNanos());
  }

  public void addNewcomer() throws IOException {
    request("newcomer");
  }

  /** Returns the events so far: the number of the client, the time and the value. */
  public List<String> heard() throws IOException {
    return request("heard");
  }

  /** Returns how many of the watches have had an event. */
  public long liveWatches() throws IOException {
    return heard().stream().map(event -> event.split(" ", 2)[0]).distinct().count();
  }

  /** Starts no more calls, and does not wait for those in flight. */
  public void halt() throws IOException {
    request("halt");
  }

  /** Stops the calls, waits for those in flight, and returns all. */
  public List<TimedCall> stop() throws IOException {
    return request("stop").stream().map(TimedCall::parse).toList();
  }

  public List<String> lastFailures() throws IOException {
    return request("failures");
  }

  public void close() throws IOException {
    request("close");
  }

  private List<String> request(String command, Object... arguments) throws IOException {
    StringBuilder line = new StringBuilder(command + " " + name);
    Stream.of(arguments).forEach(argument -> line.append(' ').append(argument));
    return process.request(line.toString());
  }
}
