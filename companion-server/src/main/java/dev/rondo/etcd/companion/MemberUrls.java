package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.rpc.MemberPort;
import java.util.ArrayList;
import java.util.List;

/** The URLs at which a member listens, and the client URLs that the member list shows. */
record MemberUrls(List<String> clients, List<String> metrics, List<String> advertised) {

  /**
   * Fills in the ports.
   *
   * @param reserved one for each of {@code wanted}
   * @param advertised empty for those at which the member serves clients
   */
  static MemberUrls of(List<ListenUrl> wanted, List<MemberPort> reserved, List<String> advertised) {
    var clients = new ArrayList<String>();
    var metrics = new ArrayList<String>();
    for (int i = 0; i < wanted.size(); i++) {
      var url = wanted.get(i).withPort(reserved.get(i).address().getPort());
      (url.isForMetrics() ? metrics : clients).add(url.toString());
    }
    return new MemberUrls(
        List.copyOf(clients),
        List.copyOf(metrics),
        advertised.isEmpty() ? List.copyOf(clients) : advertised);
  }
}
