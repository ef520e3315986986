package dev.rondo.etcd.integration.jetcd.program;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Runs all scenarios on a new etcd, given its endpoint and a file for what they have seen. A third
 * argument names the only class of scenarios to run.
 */
public final class BehaviourProgram {
  private BehaviourProgram() {}

  public static void main(String[] arguments) throws Exception {
    List<String> lines = new ArrayList<>();
    for (Scenarios group :
        List.of(
            new ClientScenarios(),
            new KeyScenarios(),
            new WatchScenarios(),
            new LeaseScenarios(),
            new LockScenarios(),
            new OperatorScenarios())) {
      if (arguments.length > 2 && !group.getClass().getSimpleName().equals(arguments[2])) {
        continue;
      }
      Method[] methods = group.getClass().getDeclaredMethods();
      Arrays.sort(methods, Comparator.comparing(Method::getName));
      for (Method method : methods) {
        if (Modifier.isPublic(method.getModifiers())) {
          lines.add(method.getName());
          group.run(method, arguments[0]).forEach(note -> lines.add("  " + note));
        }
      }
    }
    Files.write(Path.of(arguments[1]), lines);
  }
}
