package dev.rondo.etcd.spring.source;

/**
 * Identifies a configuration folder, which is a key prefix that holds the properties for one
 * application name, or for one name and one profile.
 *
 * @param prefix the key prefix, such as {@code config/shop,prod/}
 * @param isOfProfile whether the folder is profile-specific
 */
public record FolderName(String prefix, boolean isOfProfile) {
  @Override
  public String toString() {
    return prefix;
  }
}
