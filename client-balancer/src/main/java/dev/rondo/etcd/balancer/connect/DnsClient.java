package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.balancer.health.Limits.ConnectLimits;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.transport.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AddressedEnvelope;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.resolver.dns.DefaultDnsCache;
import io.netty.resolver.dns.DnsCache;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsNameResolverTimeoutException;
import io.netty.resolver.dns.NoopAuthoritativeDnsServerCache;
import io.netty.resolver.dns.NoopDnsCnameCache;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Queries DNS servers for host addresses and SRV records. Each lookup returns a future, which
 * completes within {@link ConnectLimits#DNS_LOOKUP_TIMEOUT}. It may complete on the DNS thread or
 * the timer thread, so its callbacks must not block. Thread-safe.
 *
 * <p>The JDK's resolver is not suitable: it caches addresses for too long if a host has moved, and
 * it does not return the time to live (TTL) of a record.
 *
 * <p>This class creates no thread and no socket before its first query. From then on, it keeps one
 * UDP socket open until it is closed.
 */
public final class DnsClient implements AutoCloseable {
  private static final String NO_RESPONSE = "did not answer";
  private static final String CLOSED = "the connection was closed";

  private final DnsServers servers;
  private final FailedLookups failedLookups = new FailedLookups();
  private final ErrorResponseCounter errorResponses = new ErrorResponseCounter();
  private final Scheduler scheduler;
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private @Nullable EventLoopGroup loops; // guarded by this
  private @Nullable DnsCache cache; // guarded by this
  private @Nullable DnsNameResolver resolver; // guarded by this
  private long resolverMadeAt; // guarded by this
  private boolean isClosed; // guarded by this
  private final Set<Future<?>> pendingQueries = ConcurrentHashMap.newKeySet();

  /**
   * Creates a client.
   *
   * @param servers the DNS servers to query, without any search domains; empty to use the operating
   *     system's servers and search domains
   */
  public DnsClient(List<InetSocketAddress> servers, Scheduler scheduler) {
    this.servers = new DnsServers(List.copyOf(servers));
    this.scheduler = scheduler;
  }

  /**
   * Looks up the addresses of a host. Call this method on a thread that may block, because it may
   * have to start Netty's resolver.
   *
   * @return a future of at least one address. It fails with an {@link UnknownHostException} if the
   *     host has no address, or if no server responds. If a lookup of this host has {@linkplain
   *     FailedLookups failed recently}, it fails in the same way without a new query.
   */
  CompletableFuture<List<InetAddress>> addresses(String host) {
    long start = scheduler.nanoTime();
    return failedLookups
        .recentFailure(host, start)
        .map(CompletableFuture::<List<InetAddress>>failedFuture)
        .orElseGet(() -> queryAddresses(host, start));
  }

  /** Makes the next lookup of {@code host} send a query, even if a lookup has just failed. */
  void forgetFailure(String host) {
    failedLookups.remove(host);
  }

  private CompletableFuture<List<InetAddress>> queryAddresses(String host, long start) {
    long errorsBefore = errorResponses.count();
    return query(resolver -> resolver.resolveAll(host), ConnectLimits.DNS_LOOKUP_TIMEOUT)
        .handle(
            (found, failure) -> {
              if (failure == null) {
                failedLookups.remove(host);
                return found;
              }
              UnknownHostException unknown = explain(host, failure, errorsBefore);
              failedLookups.add(host, start, unknown);
              throw new CompletionException(unknown);
            });
  }

  private UnknownHostException explain(String host, Throwable failure, long errorsBefore) {
    if (!(failure instanceof UnknownHostException reported)) {
      var unknown = new UnknownHostException(host + ": " + failure.getMessage());
      unknown.initCause(failure);
      return unknown;
    }
    if (errorResponses.count() != errorsBefore) {
      return new ErrorResponseException(host, errorResponses.latest());
    }
    return reported.getCause() == null ? new EmptyAnswerException(host) : reported;
  }

  /**
   * Looks up the SRV records of a service. Does not block.
   *
   * @param name the full name, such as {@code _etcd-client._tcp.example.com}
   * @return a future of the records, which fails with a {@link DnsException} if no server returns a
   *     result. The list is empty if the name does not exist or has no SRV records, or if the
   *     records say that the service is not offered.
   */
  public CompletableFuture<List<SrvRecord>> srvRecords(String name) {
    return CompletableFuture.completedFuture(name)
        .thenComposeAsync(this::querySrv, scheduler::executeBlocking);
  }

  private CompletableFuture<List<SrvRecord>> querySrv(String name) {
    Iterator<InetSocketAddress> untried = servers.inQueryOrder(name).iterator();
    if (!untried.hasNext()) {
      throw new DnsException(
          "no DNS server is configured on this machine; set dnsServers(...) on the builder");
    }
    long end = scheduler.nanoTime() + ConnectLimits.DNS_LOOKUP_TIMEOUT;
    return querySrv(name, untried, end, new LinkedHashSet<>());
  }

  /** Asks one server after the other, until a server returns a result or the time is up. */
  private CompletableFuture<List<SrvRecord>> querySrv(
      String name, Iterator<InetSocketAddress> untried, long end, Set<String> failures) {
    long left = end - scheduler.nanoTime();
    if (!untried.hasNext() || left <= 0) {
      throw new DnsException(String.join(", ", failures));
    }
    InetSocketAddress server = untried.next();
    return query(each -> each.query(server, new DefaultDnsQuestion(name, DnsRecordType.SRV)), left)
        .thenApply(DnsClient::readAndRelease)
        .exceptionallyComposeAsync(
            failure -> {
              Throwable cause = CompletionExceptions.unwrapped(failure);
              if (!(cause instanceof DnsException || cause instanceof UnknownHostException)) {
                return CompletableFuture.failedFuture(cause);
              }
              failures.add(name(server) + " " + cause.getMessage());
              return querySrv(name, untried, end, failures);
            },
            scheduler::executeBlocking);
  }

  private static String name(InetSocketAddress server) {
    InetAddress address = server.getAddress();
    String host = address == null ? server.getHostString() : address.getHostAddress();
    return "DNS server " + host + " port " + server.getPort();
  }

  private static List<SrvRecord> readAndRelease(
      AddressedEnvelope<DnsResponse, InetSocketAddress> envelope) {
    try {
      DnsResponse response = envelope.content();
      if (response.code().equals(DnsResponseCode.NXDOMAIN)) {
        return List.of();
      }
      if (!response.code().equals(DnsResponseCode.NOERROR)) {
        throw new DnsException("answered " + response.code());
      }
      return read(response);
    } catch (IndexOutOfBoundsException | CorruptedFrameException e) {
      throw new DnsException("sent a record that cannot be read: " + e.getMessage());
    } finally {
      envelope.release();
    }
  }

  private static List<SrvRecord> read(DnsResponse response) {
    List<SrvRecord> records = new ArrayList<>();
    for (int i = 0; i < response.count(DnsSection.ANSWER); i++) {
      if (response.recordAt(DnsSection.ANSWER, i) instanceof DnsRawRecord record
          && record.type().equals(DnsRecordType.SRV)) {
        SrvRecord service = srvRecord(record);
        if (!service.target().isEmpty()) { // the target "." means that the service is not offered
          records.add(service);
        }
      }
    }
    return records;
  }

  private static SrvRecord srvRecord(DnsRawRecord record) {
    ByteBuf content = record.content().duplicate();
    int priority = content.readUnsignedShort();
    content.skipBytes(2); // the weight
    int port = content.readUnsignedShort();
    String target = DefaultDnsRecordDecoder.decodeName(content).toLowerCase(Locale.ROOT);
    return new SrvRecord(
        priority,
        port,
        target.substring(0, target.length() - 1),
        Duration.ofSeconds(record.timeToLive()));
  }

  /**
   * Starts a query unless the client is closed. Synchronized, so that {@link #close} cancels every
   * query that was started. May block while it starts Netty's resolver.
   *
   * @return a future that fails with an {@link UnknownHostException} or a {@link DnsException}
   */
  private synchronized <T> CompletableFuture<T> query(
      Function<DnsNameResolver, Future<T>> question, long timeout) {
    if (isClosed) {
      return CompletableFuture.failedFuture(new DnsException(CLOSED));
    }
    if (loops == null) {
      loops = EventLoops.one("rondo-dns", loader);
    }
    var result = new CompletableFuture<T>();
    Future<T> answer = question.apply(recentResolver(loops));
    pendingQueries.add(answer);
    var unused = answer.addListener(done -> queryEnded(answer, result));
    scheduler.unlessDone(
        result,
        timeout,
        () -> {
          result.completeExceptionally(new DnsException(NO_RESPONSE));
          pendingQueries.remove(answer); // the listener does not run if the DNS thread has died
          answer.cancel(false);
        });
    return result;
  }

  private <T> void queryEnded(Future<T> answer, CompletableFuture<T> result) {
    pendingQueries.remove(answer);
    Throwable cause = answer.cause();
    if (cause == null) {
      if (!result.complete(answer.getNow())) {
        ReferenceCountUtil.release(answer.getNow());
      }
    } else if (cause instanceof UnknownHostException) {
      result.completeExceptionally(cause);
    } else if (cause instanceof DnsNameResolverTimeoutException) {
      result.completeExceptionally(new DnsException(NO_RESPONSE));
    } else {
      String reason = answer.isCancelled() ? CLOSED : "could not be queried: " + cause.getMessage();
      result.completeExceptionally(new DnsException(reason));
    }
  }

  /** Returns the current resolver, after replacing it if its source port has been used too long. */
  private DnsNameResolver recentResolver(EventLoopGroup loops) {
    long now = scheduler.nanoTime();
    DnsNameResolver old = resolver;
    if (old != null && now - resolverMadeAt < ConnectLimits.DNS_PORT_LIFETIME) {
      return old;
    }
    DnsNameResolver made = newResolver(loops);
    resolver = made;
    resolverMadeAt = now;
    if (old != null) { // close it later, so that its running queries can finish
      var unused =
          loops.schedule(old::close, ConnectLimits.DNS_LOOKUP_TIMEOUT, TimeUnit.NANOSECONDS);
    }
    return made;
  }

  @SuppressWarnings("deprecation") // Netty 4.1.110 lacks the replacement for channelType
  private DnsNameResolver newResolver(EventLoopGroup loops) {
    if (cache == null) {
      cache = new SharedCache();
    }
    DnsNameResolverBuilder builder =
        new DnsNameResolverBuilder(loops.next())
            .channelType(NioDatagramChannel.class)
            .socketChannelType(NioSocketChannel.class) // for responses that are too large for UDP
            .nameServerProvider(servers)
            .queryTimeoutMillis(TimeUnit.NANOSECONDS.toMillis(ConnectLimits.DNS_QUERY_TIMEOUT))
            .hostsFileEntriesResolver((name, types) -> null) // HostLookup reads the hosts file
            .dnsQueryLifecycleObserverFactory(question -> errorResponses)
            .resolveCache(cache)
            .cnameCache(NoopDnsCnameCache.INSTANCE)
            .authoritativeDnsServerCache(NoopAuthoritativeDnsServerCache.INSTANCE)
            .completeOncePreferredResolved(false);
    if (!servers.areSystemServers()) {
      builder.searchDomains(List.of());
    }
    return builder.build();
  }

  /** Cancels all queries, and waits for the DNS thread to stop. Closing twice has no effect. */
  @Override
  public synchronized void close() {
    isClosed = true;
    awaitSockets();
    pendingQueries.forEach(answer -> answer.cancel(false)); // before the event loop stops
    if (resolver != null) {
      resolver.close();
      resolver = null;
    }
    EventLoops.close(loops);
    EventLoops.awaitEnd(loops);
    loops = null;
  }

  /**
   * Waits until a newly created resolver has opened its socket, because Netty logs a failure with a
   * stack trace if a query is cancelled before then. Opening the socket takes two consecutive tasks
   * on the event loop, so this method waits for two empty tasks.
   */
  private void awaitSockets() {
    for (int task = 0; task < 2 && loops != null; task++) {
      var unused =
          loops
              .submit(() -> {})
              .awaitUninterruptibly(ConnectLimits.DNS_CLOSE_WAIT, TimeUnit.NANOSECONDS);
    }
  }

  /**
   * The address cache that successive resolvers share. It ignores {@link #clear}, because a
   * resolver clears its cache when it is closed, and the next resolver still needs the entries.
   */
  private static final class SharedCache extends DefaultDnsCache {
    SharedCache() {
      // FailedLookups caches the failures instead.
      super(0, (int) TimeUnit.NANOSECONDS.toSeconds(ConnectLimits.DNS_MAX_TTL), 0);
    }

    @Override
    public void clear() {}
  }
}
