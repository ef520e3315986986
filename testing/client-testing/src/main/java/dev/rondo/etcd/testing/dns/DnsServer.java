package dev.rondo.etcd.testing.dns;

import static dev.rondo.etcd.testing.Patience.PATIENCE;

import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.Ports;
import dev.rondo.etcd.testing.ShutdownHook;
import dev.rondo.etcd.testing.TemporaryFolder;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A real DNS server (dnsmasq) on a free port of 127.0.0.1, with records that a test can change.
 *
 * <p>It queries no other servers. Unknown names under {@code test} do not exist, and queries for
 * all other names are refused.
 *
 * <p>Thread-safe.
 */
public final class DnsServer implements AutoCloseable {
  private static final String READY = "started, version";

  private final TemporaryFolder folder = TemporaryFolder.create("dns");
  private final Path log = folder.path().resolve("dns.log");
  private final int port = Ports.take();
  private @Nullable Process process; // guarded by this

  private DnsServer() {
    ShutdownHook.close(this);
  }

  /** Starts a server with these records. */
  public static DnsServer start(DnsRecords records) {
    var server = new DnsServer();
    try {
      server.records(records);
      return server;
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
  }

  /** Returns the address for queries. */
  public InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /** Replaces all records. Returns once the new ones are in effect. */
  public synchronized void records(DnsRecords records) {
    kill();
    var config = folder.path().resolve("dns.conf");
    try {
      Files.writeString(config, records.config());
      Files.writeString(log, Files.exists(log) ? Files.readString(log).replace(READY, "") : "");
      process =
          new ProcessBuilder(
                  "env",
                  "LANGUAGE=en", // its log is read
                  OutsideProgram.DNSMASQ.require(),
                  "--keep-in-foreground",
                  "--conf-file=" + config,
                  "--port=" + port,
                  "--listen-address=127.0.0.1",
                  "--bind-interfaces",
                  "--pid-file=",
                  "--user=",
                  "--log-queries",
                  "--log-facility=-")
              .redirectErrorStream(true)
              .redirectOutput(Redirect.appendTo(log.toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start a DNS server", e);
    }
    Polling.await("DNS server", PATIENCE, () -> logged().contains(READY) || !isRunning());
    if (!isRunning()) {
      throw new IllegalStateException("the DNS server has ended: " + logged());
    }
  }

  /** Freezes the server: queries get no response, as if packets were lost. */
  public void pause() {
    signal("STOP");
  }

  /** Resumes a frozen server, which then responds to the queries that arrived meanwhile. */
  public void resume() {
    signal("CONT");
  }

  private synchronized void signal(String signal) {
    if (process == null || !process.isAlive()) {
      throw new IllegalStateException("the DNS server does not run");
    }
    Command.signal(process, signal);
  }

  /** Returns the number of queries for SRV records of {@code name}. */
  public long servicesAsked(String name) {
    return logged().lines().filter(line -> line.contains("query[SRV] " + name + " ")).count();
  }

  /** Returns the number of queries for IPv4 and IPv6 addresses of {@code name}. */
  public long addressesAsked(String name) {
    return logged()
        .lines()
        .filter(line -> line.contains("query[A") && line.contains("] " + name + " "))
        .count();
  }

  private synchronized boolean isRunning() {
    return process != null && process.isAlive();
  }

  private String logged() {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + log, e);
    }
  }

  private synchronized void kill() {
    if (process == null) {
      return;
    }
    process.destroyForcibly();
    try {
      if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("the DNS server has not ended in " + PATIENCE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the DNS server was ending", e);
    }
    process = null;
  }

  @Override
  public synchronized void close() {
    if (!Files.exists(folder.path())) {
      return;
    }
    kill();
    folder.close();
    Ports.release(port);
    ShutdownHook.forget(this);
  }

  @Override
  public String toString() {
    return "DNS server " + address();
  }
}
