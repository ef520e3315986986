package dev.rondo.etcd.testing.parser;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Runs {@link ParserContract}s in Jazzer, which finds both methods by their names. Jazzer takes
 * long to start, so all contracts share one run: the first byte of an input chooses the contract.
 */
public final class FuzzTarget {
  private static final List<ParserContract> contracts = new ArrayList<>();

  private FuzzTarget() {}

  /**
   * Creates the contracts, and saves their samples as the first inputs.
   *
   * @param arguments the directory of Jazzer's corpus, followed by the class of each contract
   */
  public static void fuzzerInitialize(String[] arguments) throws Exception {
    for (String name : Arrays.copyOfRange(arguments, 1, arguments.length)) {
      var constructor =
          Class.forName(name).asSubclass(ParserContract.class).getDeclaredConstructor();
      constructor.setAccessible(true);
      ParserContract contract = constructor.newInstance();
      int number = 0;
      for (byte[] sample : contract.samples()) {
        try (var file = Files.newOutputStream(Path.of(arguments[0], name + "-" + number++))) {
          file.write(contracts.size());
          file.write(sample);
        }
      }
      contracts.add(contract);
    }
  }

  /** Checks one input. */
  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    if (input.length > 0) {
      contracts
          .get(Math.floorMod(input[0], contracts.size()))
          .check(Arrays.copyOfRange(input, 1, input.length));
    }
  }
}
