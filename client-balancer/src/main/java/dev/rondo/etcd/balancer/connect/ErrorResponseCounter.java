package dev.rondo.etcd.balancer.connect;

import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.resolver.dns.DnsQueryLifecycleObserver;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the responses in which a DNS server reports an error, such as REFUSED or SERVFAIL. Netty's
 * exception does not show them reliably: it is the same for most of these errors as for an empty
 * answer, and with search domains it describes only the last name that was tried, which usually
 * does not exist. The count covers all names, because search domains and aliases change the name
 * during a lookup. Thread-safe.
 */
final class ErrorResponseCounter implements DnsQueryLifecycleObserver {
  private final AtomicLong count = new AtomicLong();
  private volatile DnsResponseCode latest = DnsResponseCode.NOERROR;

  DnsResponseCode latest() {
    return latest;
  }

  long count() {
    return count.get();
  }

  @Override
  public DnsQueryLifecycleObserver queryNoAnswer(DnsResponseCode code) {
    latest = code;
    count.incrementAndGet();
    return this;
  }

  @Override
  public DnsQueryLifecycleObserver queryRedirected(List<InetSocketAddress> nameServers) {
    return this;
  }

  @Override
  public DnsQueryLifecycleObserver queryCNAMEd(DnsQuestion cnameQuestion) {
    return this;
  }

  @Override
  public void queryWritten(InetSocketAddress server, ChannelFuture future) {}

  @Override
  public void queryCancelled(int queriesRemaining) {}

  @Override
  public void queryFailed(Throwable cause) {}

  @Override
  public void querySucceed() {}
}
