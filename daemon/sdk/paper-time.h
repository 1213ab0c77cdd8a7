#pragma once

/* Offline plans use a fixed time, so that they are reproducible. It lies in the past, so a
 * certificate that begins later may well be valid. */
#define MR_PAPER_TIME 1767225600
