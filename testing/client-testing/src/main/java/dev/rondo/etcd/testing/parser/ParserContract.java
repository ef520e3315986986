package dev.rondo.etcd.testing.parser;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * The base of a parser's tests. A subclass has samples, and a check that must hold for any input.
 * jqwik runs the check on the same damaged samples each time. {@code .ci/fuzz} finds all
 * subclasses, and lets Jazzer search for new inputs.
 */
public abstract class ParserContract {
  /** The seed for all properties of parsers, so that each run has the same inputs. */
  protected static final String SEED = "1";

  /** Returns inputs that together use all of the syntax. They must be the same in each run. */
  protected abstract List<byte[]> samples() throws Exception;

  /** Parses any input, and throws if the parser breaks a promise. It must not use the network. */
  protected abstract void check(byte[] input) throws Exception;

  /** Converts texts to samples. */
  protected static List<byte[]> utf8(String... texts) {
    return Stream.of(texts).map(text -> text.getBytes(UTF_8)).toList();
  }

  @Property(seed = SEED, tries = 400)
  protected final void keepsItsPromisesForDamagedInput(@ForAll("damagedSamples") byte[] input) {
    try {
      check(input);
    } catch (Exception | AssertionError e) {
      throw new AssertionError("the check fails for: " + new String(input, UTF_8), e);
    }
  }

  @Provide
  protected final Arbitrary<byte[]> damagedSamples() throws Exception {
    List<byte[]> samples = samples();
    return Arbitraries.randomValue(
        random -> {
          byte[] input = samples.get(random.nextInt(samples.size()));
          for (int edits = random.nextInt(4); edits > 0; edits--) {
            input = edit(input, samples.get(random.nextInt(samples.size())), random);
          }
          return input;
        });
  }

  /** Changes a bit, removes some bytes, or inserts some of {@code other}. */
  private static byte[] edit(byte[] input, byte[] other, Random random) {
    if (input.length == 0) {
      return other;
    }
    int at = random.nextInt(input.length);
    int length = 1 + random.nextInt(6);
    return switch (random.nextInt(3)) {
      case 0 -> replace(input, at, 1, (byte) (input[at] ^ (1 << random.nextInt(Byte.SIZE))));
      case 1 -> replace(input, at, Math.min(length, input.length - at));
      default -> {
        int from = random.nextInt(other.length + 1);
        yield replace(
            input, at, 0, Arrays.copyOfRange(other, from, Math.min(from + length, other.length)));
      }
    };
  }

  private static byte[] replace(byte[] input, int at, int length, byte... replacement) {
    var edited = new ByteArrayOutputStream();
    edited.write(input, 0, at);
    edited.writeBytes(replacement);
    edited.write(input, at + length, input.length - at - length);
    return edited.toByteArray();
  }
}
