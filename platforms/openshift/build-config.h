#pragma once

#include "kubernetes/build.h"

/* lower-build-config.c */
extern const Builder config_builder;
