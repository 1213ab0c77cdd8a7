#pragma once

/* Converts PEM to Java's format JKS, for libraries that read no PEM. The store has the empty
 * password, so only the mode of its file protects it. JKS is the one format of Java that the
 * launcher can write without a crypto library. */

#include <stdbool.h>
#include <stdio.h>

/* With a PKCS#8 key, the certificates are its chain. Otherwise each one is trusted. Returns false
 * if the text has no certificate, or a damaged block. The caller checks `to` for errors. */
bool jks_write(const char *pem, FILE *to);
