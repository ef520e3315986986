package dev.rondo.etcd.companion.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A member at one moment.
 *
 * @param isLeader whether it leads, and is neither paused nor isolated
 * @param delay of its links; zero without that fault
 * @param streams the number of open streams of each client
 * @param slowness how late it answers its clients; zero without that fault
 */
public record MemberSnapshot(
    String name,
    String endpoint,
    boolean isRunning,
    boolean isLeader,
    boolean isPaused,
    boolean isIsolated,
    Duration delay,
    int connections,
    int watches,
    int leases,
    Map<String, Integer> streams,
    Duration slowness) {

  boolean isFollower() {
    return isRunning && !isLeader && !isPaused && !isIsolated;
  }

  static JsonArray toJson(List<MemberSnapshot> members) {
    var json = new JsonArray();
    members.forEach(member -> json.add(member.toJson()));
    return json;
  }

  JsonObject toJson() {
    var json = new JsonObject();
    json.addProperty("name", name);
    json.addProperty("endpoint", endpoint);
    json.addProperty("running", isRunning);
    json.addProperty("leader", isLeader);
    json.addProperty("paused", isPaused);
    json.addProperty("isolated", isIsolated);
    json.addProperty("delayMillis", delay.toMillis());
    json.addProperty("slowMillis", slowness.toMillis());
    json.addProperty("connections", connections);
    json.addProperty("watches", watches);
    json.addProperty("leases", leases);
    var actions = new JsonArray();
    for (var action : MemberAction.values()) {
      if (action.obstacle(this).isEmpty()) {
        actions.add(action.word());
      }
    }
    json.add("actions", actions);
    return json;
  }
}
