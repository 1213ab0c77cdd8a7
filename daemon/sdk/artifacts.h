#pragma once

/* A set of artifacts: files that a platform downloads for a node before the node starts.
 *
 * An operand adds the set as a file part named MR_ARTIFACTS_FILE. The node never gets that file.
 * In the node's other text, @{artifacts} stands for the directory of the downloaded set, and is
 * pending until the set is complete. The content is JSON, {"artifacts": [ARTIFACT…]}:
 *
 *      directory       the folder of the set that it goes into; several may share one
 *      type            file, tar, zip or maven
 *      url             of the file or the Maven repository; it may hold a user and a password
 *      sha512          of the download; optional
 *      insecure        true: any server certificate is accepted
 *      name            type file: the name that it gets
 *      coordinates     type maven: GROUP:ARTIFACT:VERSION */

#define MR_ARTIFACTS_FILE "artifacts.json"
#define MR_ARTIFACTS_REFERENCE "@{artifacts}"
/* A set is named by this many hexadecimal digits of its digest. */
#define MR_ARTIFACTS_ID_LENGTH 32
#define MR_ARTIFACTS_MAX 1000

#define MR_ARTIFACT_URL_PATTERN "^(https?|ftp)://[!-~]+$"
#define MR_ARTIFACT_SUM_PATTERN "^[0-9A-Fa-f]+$"
/* One component of a path or of Maven coordinates. */
#define MR_ARTIFACT_WORD "[A-Za-z0-9_][A-Za-z0-9_.+-]{0,199}"
#define MR_ARTIFACT_NAME_PATTERN "^" MR_ARTIFACT_WORD "$"
