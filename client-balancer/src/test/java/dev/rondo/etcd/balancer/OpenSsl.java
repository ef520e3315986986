package dev.rondo.etcd.balancer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Creates keys and certificates in a directory, with the program {@code openssl}. */
public record OpenSsl(Path folder) {
  public static final String PASSWORD = "open sesame";

  /**
   * Runs an openssl command with {@code -out name} appended, and returns the file that it creates.
   */
  public Path file(String name, String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(List.of("-out", name));
    run(words);
    return folder.resolve(name);
  }

  /**
   * Creates a PEM file with an {@code EC PARAMETERS} block followed by an {@code EC PRIVATE KEY}.
   */
  Path ecKey(String curve) {
    return file(curve + ".key", "ecparam", "-genkey", "-name", curve);
  }

  /** Creates an {@code RSA PRIVATE KEY}. */
  Path rsaKey(int bits) {
    file("rsa.key", "genpkey", "-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:" + bits);
    return file("rsa-bare.key", "rsa", "-in", "rsa.key", "-traditional");
  }

  /** Creates a self-signed certificate. */
  Path certificate(Path key) {
    return file(
        key.getFileName() + ".pem",
        "req",
        "-x509",
        "-new",
        "-key",
        key.toString(),
        "-subj",
        "/CN=forms",
        "-days",
        "30");
  }

  private void run(List<String> words) {

    List<String> command = new ArrayList<>(List.of(OutsideProgram.OPENSSL.require()));
    command.addAll(words);
    try {
      Process process =
          new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      int code = process.waitFor();
      if (code != 0) {
        throw new IllegalStateException(command + " ended with " + code + ": " + output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run openssl", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
