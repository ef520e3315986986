package dev.rondo.etcd.spring;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import java.util.regex.Pattern;
import org.jasypt.encryption.pbe.StandardPBEStringEncryptor;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.util.ClassUtils;

/** Encrypts values as Spring Cloud and Jasypt expect them. */
final class Secrets {
  private static final String KEY = "key-of-the-tests";
  private static final String ALGORITHM = "PBEWithMD5AndDES"; // needs no further setting
  private static final Pattern MARKED = Pattern.compile("<(cipher|jasypt):([^>]*)>");

  private Secrets() {}

  /** Returns the properties with which an application decrypts them. */
  static String[] properties() {
    return new String[] {
      "encrypt.key=" + KEY,
      "jasypt.encryptor.password=" + KEY,
      "jasypt.encryptor.algorithm=" + ALGORITHM,
      "jasypt.encryptor.iv-generator-classname=org.jasypt.iv.NoIvGenerator"
    };
  }

  static String cipher(String clear) {
    return "{cipher}" + new EncryptorFactory().create(KEY).encrypt(clear);
  }

  static String jasypt(String clear) {
    var encryptor = new StandardPBEStringEncryptor();
    encryptor.setAlgorithm(ALGORITHM);
    encryptor.setPassword(KEY);
    return "ENC(" + encryptor.encrypt(clear) + ")";
  }

  /** Replaces each {@code <cipher:text>} and {@code <jasypt:text>}. */
  static String encryptIn(String text) {
    return MARKED
        .matcher(text)
        .replaceAll(
            found ->
                found.group(1).equals("cipher") ? cipher(found.group(2)) : jasypt(found.group(2)));
  }

  /** Returns the configuration that turns Jasypt on. It uses a type that Spring Boot 4.2 lacks. */
  static Class<?> withJasypt() {
    assumeTrue(
        ClassUtils.isPresent("org.springframework.boot.env.EnvironmentPostProcessor", null),
        "needs newer libraries");
    return Jasypt.class;
  }

  @EnableEncryptableProperties
  static class Jasypt {}
}
