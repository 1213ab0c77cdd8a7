#pragma once

/* What the API says about itself. */

#include "api/call/call.h"

void api_handle_discovery(Call *call);
void api_handle_openapi(Call *call);
void api_handle_swagger(Call *call);
void api_handle_definitions(Call *call);

/* The extension by which OpenAPI names a kind, and one such name. */
#define API_GVK "x-kubernetes-group-version-kind"
MrTree *api_identity_new(const MrKind *kind, const char *version);
