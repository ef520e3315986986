package dev.rondo.etcd.testing.dns;

import java.util.ArrayList;
import java.util.List;

/** The records of a {@link DnsServer}. Not thread-safe. */
public final class DnsRecords {
  private static final String ZONE = "local=/test/";

  private final List<String> lines = new ArrayList<>(List.of("no-resolv", "no-hosts", ZONE));

  /** Creates an empty set of records, in which no name exists under {@code test}. */
  public DnsRecords() {}

  /** Returns the records for a server that refuses all queries. */
  public static DnsRecords refusingAll() {
    var none = new DnsRecords();
    none.lines.remove(ZONE);
    return none;
  }

  /** Adds a host with its addresses. */
  public DnsRecords host(String name, String... addresses) {
    for (var address : addresses) {
      lines.add("host-record=" + name + "," + address);
    }
    return this;
  }

  /** Adds an SRV record. */
  public DnsRecords service(String name, int priority, int weight, int port, String target) {
    lines.add("srv-host=" + name + "," + target + "," + port + "," + priority + "," + weight);
    return this;
  }

  /** Adds an SRV record which says that the service is not available. */
  public DnsRecords noService(String name) {
    lines.add("srv-host=" + name);
    return this;
  }

  /** Sets the TTL of all records. The default is 0. */
  public DnsRecords ttl(int seconds) {
    lines.add("local-ttl=" + seconds);
    return this;
  }

  String config() {
    return String.join("\n", lines) + "\n";
  }
}
