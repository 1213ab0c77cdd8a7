#pragma once

#include "api/call/match.h"

/* The first path that matches decides, so a method that it lacks never reaches a later path. */
extern const Route api_routes[];
