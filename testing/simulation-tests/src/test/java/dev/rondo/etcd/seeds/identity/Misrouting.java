package dev.rondo.etcd.seeds.identity;

import dev.rondo.etcd.simulation.network.NetworkLink;
import java.util.List;

/**
 * The ways in which some of a client's URLs can lead to a foreign cluster. None of them is a
 * restore, so the client must stay with its own cluster.
 */
enum Misrouting {
  /** The same names exist in two networks, and the client reaches its cluster through a tunnel. */
  ADVERTISED_URLS_WERE_ALWAYS_FOREIGN {
    @Override
    void happen(MisroutedRun run) {
      run.takeOver(run.memberUrls());
      run.connect(run.tunnels(1 + run.loop.random().nextInt(3)), /* followsMembers= */ true);
      run.haveOutages();
    }
  },

  /** The tunnel still answers when the advertised URLs are taken over, and fails only later. */
  ADVERTISED_URLS_ARE_TAKEN_OVER {
    @Override
    void happen(MisroutedRun run) {
      run.connect(run.tunnels(1), /* followsMembers= */ true);
      run.takeOver(run.memberUrls());
      run.work(8_000, 12_000);
      run.haveOutages();
    }
  },

  ONE_OF_THREE_ENDPOINTS_IS_TAKEN_OVER {
    @Override
    void happen(MisroutedRun run) {
      run.connect(run.memberUrls(), /* followsMembers= */ run.loop.chance(0.5));
      run.takeOver(List.of(run.loop.oneOf(run.memberUrls())));
      run.haveOutages();
    }
  },

  /** Two of three endpoints are a majority, but they are not two members. */
  TWO_URLS_OF_ONE_MEMBER_ARE_TAKEN_OVER {
    @Override
    void happen(MisroutedRun run) {
      List<String> twoUrls = List.of(run.memberUrls().get(0), run.tunnels(1).get(0));
      run.connect(
          List.of(twoUrls.get(0), twoUrls.get(1), run.memberUrls().get(1)),
          /* followsMembers= */ false);
      twoUrls.forEach(url -> run.process.route(url, run.foreignMembers().get(0)));
      run.haveOutages();
    }
  },

  /** The application adds endpoints by mistake, and they outnumber the right one. */
  FOREIGN_ENDPOINTS_ARE_ADDED {
    @Override
    void happen(MisroutedRun run) {
      run.takeOver(run.memberUrls().subList(1, 3));
      run.connect(run.memberUrls().subList(0, 1), /* followsMembers= */ false)
          .connection()
          .replaceEndpoints(run.memberUrls());
      run.haveOutages();
    }
  },

  /** When the client's network comes back, only one endpoint still leads to its cluster. */
  MOST_ENDPOINTS_ARE_TAKEN_OVER_WHILE_THE_CLIENT_IS_OFFLINE {
    @Override
    void happen(MisroutedRun run) {
      run.connect(run.memberUrls(), /* followsMembers= */ false);
      run.process.links().forEach(NetworkLink::block);
      run.work(4_000, 12_000);
      run.takeOver(run.memberUrls().subList(0, 2));
      run.process.links().forEach(NetworkLink::cut);
      run.process.links().forEach(NetworkLink::heal);
      run.work(2_000, 4_000);
    }
  };

  /** Connects the client, and then lets the misrouting and the faults happen. */
  abstract void happen(MisroutedRun run);
}
